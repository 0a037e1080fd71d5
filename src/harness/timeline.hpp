#pragma once

// Records when each node learned and forgot each version, and when it was up. The commit metrics are computed
// from these events (deliveries.hpp).

#include <cstdint>
#include <memory>
#include <set>
#include <vector>

#include "base/write.hpp"
#include "history/history.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

/// A node has started or stopped serving a version, or its lifecycle state has changed.
struct TimelineEvent {
  enum class Type : std::uint8_t { learns, forgets, goes_down, starts, is_ready, is_paused, resumes };

  Tick at;  ///< For `learns`, the time of the read that showed the version.
  Type what;
  NodeId node;
  VersionIndex index = 0;
  /// The likely sender, as a hint only: kInitiator for a client's write, and `node` itself if the sender is
  /// unknown.
  NodeId from = kInitiator;
  Tick earliest = 0;  ///< For `learns`, a lower bound on when the node really got the version.
  /// Whether the event trace shows this delivery. It shows only the first delivery of a version to a node,
  /// and only if the node still has that version at the end.
  bool is_reported = false;
  FaultId by = kNoFault;  ///< For `goes_down`, the fault that took the node down.
};

/// What a run has observed about its versions. All vectors but `events` are indexed by `VersionIndex`.
struct VersionHistory {
  std::vector<TimelineEvent> events = {};  ///< In time order.
  std::vector<bool> acknowledged = {};     ///< Only acknowledged versions are evaluated.
  /// True for a version that is missing only at nodes that need not have it, or cannot show it. The rates
  /// count such a version only if it has committed, and never as lost.
  std::vector<bool> is_unobserved = {};
  std::vector<NodeId> entries = {};  ///< The node to which the client sent the write.
  /// For a key-value workload, the key, value and inferred timestamp of each write; null if the write may not
  /// have taken effect. Empty for other workloads.
  std::vector<std::shared_ptr<const Write>> writes = {};
  /// Whether versions travel in the same messages, so that they are not independent samples.
  bool share_fate = false;
  /// Whether reads may have mistaken other data for writes, so that no rate can be computed.
  bool is_ambiguous = false;
};

/// For a map workload, fills `spread.writes`, and adds the `learns` and `forgets` events. See
/// map_timeline.cpp.
void add_map(const history::History& history, VersionHistory& spread);

/// Builds a `VersionHistory` from history events. Some changes become known only through a later read, such
/// as whether a node kept a version across a restart. So the events are collected first, and reach the commit
/// counter after the run.
class Timeline final : public history::Observer {
 public:
  /// Both arguments must outlive this object.
  Timeline(const scenario::Scenario& scenario, const history::History& history);

  void observe(const history::HistoryEvent& record) override;

  /// Returns the version history so far. `findings` are the findings after the final checks.
  VersionHistory spread(std::span<const metrics::Finding> findings) const;

 private:
  struct Node {
    std::vector<bool> holds = {};          // Whether the node has each version.
    std::vector<VersionIndex> early = {};  // Versions that the node showed before it was ready.
    // The versions that the node had before its last wipe. Used only if reads show changes instead of the
    // full state.
    std::vector<bool> was_wiped = {};
    Tick went_down = kNever;  // When the node went down; kNever once a complete read has followed.
    Tick wiped = kNever;
  };

  void take(const history::Sample& sample);
  void take(const history::NodeChange& change);
  void learn(NodeId node, VersionIndex version_index, Tick at, Tick earliest);
  void forget(NodeId node, VersionIndex version_index, Tick at);
  bool is_evaluated(VersionIndex version_index, const std::vector<NodeId>& readable_nodes) const;

  const scenario::Scenario& scenario_;
  const history::History& history_;
  std::vector<Node> nodes_;
  // Versions that the rates leave out. They were written before a node restarted, were still missing
  // somewhere at the final read, and got extra time to arrive (`Recovery::await_earlier_writes`).
  std::set<VersionIndex> uncounted_;
  std::vector<TimelineEvent> all_;
};

}  // namespace hearsay::harness
