#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "metrics/commit_counter.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::engine {

/// In a live run, real transfers add to each measured commit latency. This class computes an upper bound on
/// that error, the slack: `WorldTraits::slack` for each hop on the version's longest path.
class HopSlack {
 public:
  HopSlack(NodeId nodes, Duration per_hop) : nodes_(nodes), per_hop_(per_hop) {}

  void opened() { versions_.push_back({.by_node = std::vector<std::uint16_t>(nodes_)}); }

  void learned(VersionIndex version, NodeId node, NodeId from) {
    Hops& hops = versions_[version];
    const int before = from == kInitiator ? 0 : hops.by_node[from];
    hops.by_node[node] = static_cast<std::uint16_t>(std::min<int>(before + 1, UINT16_MAX));
    hops.longest = std::max(hops.longest, hops.by_node[node]);
  }

  /// The slack of a version so far, plus the slack of one more hop that may be in flight.
  Duration with_next_hop(VersionIndex version) const { return of(version) + per_hop_; }

  /// Adds to `outcome` the largest slack of the run, and the earliest time at which each version might have
  /// committed on an infinitely fast machine.
  void add_to(metrics::Outcome& outcome, const metrics::CommitCounter& commit_counter) const {
    Duration slack = 0;
    for (metrics::VersionRecord& record : outcome.versions) {
      const VersionIndex version = commit_counter.find(record.version).value();
      slack = std::max(slack, of(version));
      if (commit_counter.completed_at(version) == kNever) continue;
      const Tick earliest = std::max(record.published, commit_counter.completed_at(version) - of(version));
      if (earliest <= commit_counter.deadline(version)) record.earliest = earliest;
    }
    outcome.clock = {.slack = slack};
    if (outcome.recovery) outcome.recovery->late = slack;
    if (outcome.served) outcome.served->late = slack;
  }

 private:
  struct Hops {
    std::vector<std::uint16_t> by_node;
    std::uint16_t longest = 0;
  };

  Duration of(VersionIndex version) const { return per_hop_ * versions_[version].longest; }

  NodeId nodes_;
  Duration per_hop_;
  std::vector<Hops> versions_;  // By version index.
};

}  // namespace hearsay::engine
