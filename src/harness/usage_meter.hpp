#pragma once

// Adds to the history what nodes use. It looks only when the run makes a step anyway, so it changes no run.

#include <vector>

#include "harness/cluster.hpp"
#include "history/history.hpp"

namespace hearsay::harness {

class UsageMeter final : public history::Observer {
 public:
  /// All must outlive it. It measures only servers, and only if a check or the page needs that.
  UsageMeter(const scenario::Scenario& scenario, const Cluster& cluster, history::History& history);

  void observe(const history::HistoryEvent& record) override;

 private:
  void sample(Tick now);

  const Cluster& cluster_;
  history::History& history_;
  Duration period_;
  Tick due_;
  std::vector<metrics::ResourceUsage> sent_;  // by node, since the last sample
};

}  // namespace hearsay::harness
