#pragma once

// Measures how versions spread in one run, for the small curve that `hearsay run` shows on a terminal.

#include <array>
#include <cstdint>
#include <map>
#include <vector>

#include "metrics/outcome.hpp"
#include "runner/listening.hpp"

namespace hearsay::cli {

/// The times at which 1/8, 2/8, … 8/8 of the nodes held a version. `kNever` if that fraction was not reached.
using SpreadTimes = std::array<Tick, 8>;

/// The `SpreadTimes` of each of the first 1,000 versions.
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

/// For the committed version with the median latency, returns how long it took until 1/8, 2/8, … of the nodes
/// held it. Empty if no version committed, or if fewer than half of the nodes held that one.
std::vector<Duration> median_spread(const metrics::Outcome& run, const SpreadByVersion& spreading);

}  // namespace hearsay::cli
