#pragma once

// How versions spread in one run, for the small curve that `hearsay run` shows on a terminal.

#include <array>
#include <cstdint>
#include <map>
#include <vector>

#include "metrics/outcome.hpp"
#include "runner/listening.hpp"

namespace hearsay::cli {

/// When one eighth of the nodes held a version, when two eighths did, … and when all did. kNever: never in
/// the run.
using SpreadTimes = std::array<Tick, 8>;

/// By version. Has only the first thousand versions.
using SpreadByVersion = std::map<Version, SpreadTimes>;

/// Records in `spreading` how the versions of one run spread, and forwards all calls to another observer.
class SpreadObserver final : public runner::ForwardingObserver<> {
 public:
  SpreadObserver(engine::Observer& observer, NodeId nodes, SpreadByVersion& spreading)
      : ForwardingObserver(observer), nodes_(nodes), spreading_(spreading) {}

  void learned(Version version, Tick at, NodeId holders, bool commits) override;

 private:
  NodeId nodes_;
  SpreadByVersion& spreading_;
};

/// For the version of median latency: how long it took until one eighth, two eighths, … of the nodes held it.
/// Empty if no version committed, or if fewer than half of the nodes held it.
std::vector<Duration> median_spread(const metrics::Outcome& run, const SpreadByVersion& spreading);

}  // namespace hearsay::cli
