#pragma once

// Polls the servers for one invariant of the description, and records their responses in the history. Three
// keys of the invariant control that:
//  - Without `always`, it is polled only after the faults, or while a tolerance would expire if the cluster
//    were found correct.
//  - `within` is the time after the faults by which it must hold. It is also polled at that moment.
//  - `except` lists the steps that may break it. After one of them, the invariant is suspended until the
//    cluster has been correct for a while.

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
  /// `is_correct` returns whether all checks are satisfied now. All arguments must outlive this object.
  Invariant(const std::string& name, const scenario::Scenario& scenario, const Cluster& cluster,
            Requests& requests, history::History& history, std::function<bool()> is_correct);

  /// Returns the cluster time at which a `within` bound next expires, or kNever. Call `work` then, before
  /// `Watcher::act`.
  Tick next() const;
  void work();

  Watcher& watcher() { return watcher_; }

  /// Records that the node has just been paused or resumed.
  void note_pause(NodeId node) { paused_[node] = cluster_.now(); }

  /// Records that an action is being sent to some node. `fault_free_time` is the action's key `calm`: how
  /// long the cluster must have been correct before the action. If it has been correct for that long, a
  /// suspension of the invariant ends.
  void note_action(std::optional<Duration> fault_free_time);

 private:
  bool can_respond(NodeId node) const;
  Tick deadline(NodeId node) const;
  Tick last_excepted_step(NodeId node) const;
  bool is_excepted(NodeId node) const;
  bool looks_correct(NodeId node) const;
  Duration correct_for(NodeId node) const;
  void update_suspension(NodeId node, bool holds);
  bool wants(NodeId node) const;
  void take(NodeId node, Tick asked, const Requests::Response& response);

  const scenario::Scenario& scenario_;
  const std::string& name_;
  std::string key_;
  const Cluster& cluster_;
  history::History& history_;
  std::vector<Tick> paused_;  // When each node was last paused or resumed.
  std::function<bool()> is_correct_;
  std::vector<Tick> deadlines_;              // Per node, the last deadline that has triggered a poll.
  std::vector<std::set<FaultId>> excepted_;  // Per node, the steps that `except` lists.
  // Whether polling continues after the final checks, to catch a later violation. It does if the invariant
  // was violated during the recovery period, or if the scenario asks for a long observation
  // (`clients.watch`).
  bool may_relapse_ = false;
  // While the invariant is suspended: the last time at which a poll found that it did not hold, or that the
  // cluster was not correct.
  Tick wrong_at_ = 0;
  Tick broken_at_ = kBeforeAllTime;  // While suspended: when a response last failed to confirm the invariant.
  Tick correct_again_ = kBeforeAllTime;  // Steps up to this time no longer suspend the invariant.
  Tick acted_ = kBeforeAllTime;          // When an action was last sent to any node.
  // The nodes that violate the invariant after the faults, and since when.
  std::map<NodeId, Tick> wrong_since_;
  Watcher watcher_;
};

}  // namespace hearsay::harness
