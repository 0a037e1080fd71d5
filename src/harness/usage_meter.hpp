#pragma once

// Periodically adds each node's resource usage (sockets, files, threads, memory and packets) to the history.
// It samples only at instants that the run processes anyway, so it does not change the run.

#include <vector>

#include "harness/cluster.hpp"
#include "history/history.hpp"

namespace hearsay::harness {

class UsageMeter final : public history::Observer {
 public:
  /// All arguments must outlive this object. The meter is active only for servers, and only if a check or a
  /// report needs its samples.
  UsageMeter(const scenario::Scenario& scenario, const Cluster& cluster, history::History& history);

  void observe(const history::HistoryEvent& record) override;

 private:
  void sample(Tick now);

  const Cluster& cluster_;
  history::History& history_;
  Duration period_;
  Tick due_;
  std::vector<metrics::ResourceUsage> sent_;  // Packets of each node since the last sample.
};

}  // namespace hearsay::harness
