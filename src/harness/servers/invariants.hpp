#pragma once

// Asks servers whether an invariant holds. One without `always` is asked only when the faults are over, or an
// excuse may end. One with `within` is also asked from the moment at which that bound runs out.

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/servers/watcher.hpp"
#include "history/history.hpp"

namespace hearsay::harness {

class Invariant {
 public:
  /// `is_correct` says whether no check has a complaint now. All arguments must outlive this object.
  Invariant(const std::string& name, const scenario::Scenario& scenario, const Cluster& cluster,
            Requests& requests, history::History& history, std::function<bool()> is_correct);

  /// Returns when a bound next runs out, in the time of the cluster. Call `work` then, before the watcher
  /// acts.
  Tick next() const;
  void work();

  Watcher& watcher() { return watcher_; }

  /// The node is paused now, or goes on.
  void note_pause(NodeId node) { paused_[node] = cluster_.now(); }

  /// A node is told an action now. That may end an exception.
  void note_action(std::optional<Duration> fault_free_time);

 private:
  bool can_respond(NodeId node) const;
  Tick deadline(NodeId node) const;
  Tick last_excepted_step(NodeId node) const;
  bool is_excepted(NodeId node) const;
  bool looks_correct(NodeId node) const;
  Duration correct_for(NodeId node) const;
  void follow_exception(NodeId node, bool holds);
  bool wants(NodeId node) const;
  void take(NodeId node, Tick asked, const Requests::Response& response);

  const scenario::Scenario& scenario_;
  const std::string& name_;
  std::string key_;
  const Cluster& cluster_;
  history::History& history_;
  std::vector<Tick> paused_;  // when a pause of each node last began or ended
  std::function<bool()> is_correct_;
  std::vector<Tick> deadlines_;              // Each node was last asked for this deadline.
  std::vector<std::set<FaultId>> excepted_;  // "except" names these steps for each node.
  bool may_relapse_ = false;                 // It was violated in the recovery period, or "watch" is long.
  Tick wrong_at_ = 0;                        // An answer last came while the cluster was not right.
  Tick broken_at_ = kEver;                   // An answer last broke the suspended invariant at this time.
  Tick correct_again_ = kEver;               // The steps up to this time no longer suspend the invariant.
  Tick acted_ = kEver;                       // A node was last told an action at this time.
  std::map<NodeId, Tick> wrong_since_;       // It has the nodes that violate it after the faults.
  Watcher watcher_;
};

}  // namespace hearsay::harness
