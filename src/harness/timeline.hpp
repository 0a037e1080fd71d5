#pragma once

// When each node learned and forgot each version, and when it was up.

#include <cstdint>
#include <memory>
#include <set>
#include <vector>

#include "base/write.hpp"
#include "history/history.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

/// A node came to serve a version, no longer serves it, or changed.
struct TimelineEvent {
  enum class Type : std::uint8_t { learns, forgets, goes_down, starts, is_ready, is_paused, resumes };

  Tick at;  ///< if it learns: when a read showed that
  Type what;
  NodeId node;
  VersionIndex index = 0;
  NodeId from = kInitiator;  ///< kInitiator: a client told it. `node`: nobody saw who did. It is a hint
  Tick earliest = 0;         ///< the node did not serve the version before this
  bool is_reported = false;  ///< the node's first learning of a version that it has in the end
  FaultId by = kNoFault;     ///< the fault that takes it down
};

/// What a run saw of versions.
struct VersionHistory {
  std::vector<TimelineEvent> events = {};  ///< in order of time
  std::vector<bool> acknowledged = {};     ///< by slot; nobody judges the other versions
  std::vector<bool> is_unobserved = {};    ///< by slot: only nodes lack it that need not show it
  std::vector<NodeId> entries = {};        ///< by slot: the node that a client asked
  std::vector<std::shared_ptr<const Write>> writes =
      {};                     ///< by slot, of a map; null: it may not have happened
  bool share_fate = false;    ///< versions travel together, so they are not independent
  bool is_ambiguous = false;  ///< a number that nobody wrote may stand in for a write, so no rate is known
};

/// Adds what each version writes, and when nodes learned and forgot it. See map_timeline.cpp.
void add_map(const history::History& history, VersionHistory& spread);

/// A read shows some changes only later: whether a node kept a version through a restart, for example. So the
/// commit counter hears of them after the run.
class Timeline final : public history::Observer {
 public:
  /// Both must outlive it.
  Timeline(const scenario::Scenario& scenario, const history::History& history);

  void observe(const history::HistoryEvent& record) override;

  /// `findings` are those of the end of the run.
  VersionHistory spread(std::span<const metrics::Finding> findings) const;

 private:
  struct Node {
    std::vector<bool> holds = {};          // by slot
    std::vector<VersionIndex> early = {};  // that it showed while it was starting
    std::vector<bool> was_wiped = {};      // by slot: a read that shows only news had shown it before a wipe
    Tick went_down = kNever;               // if no read has shown all since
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
  std::set<VersionIndex> uncounted_;  // Some node lacked these when the run began to wait for them.
  std::vector<TimelineEvent> all_;
};

}  // namespace hearsay::harness
