#pragma once

// Plays the role of a human operator: sends servers the requests `join` and `leave`, and the actions of the
// description.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "harness/cluster.hpp"
#include "harness/servers/action_bounds.hpp"
#include "harness/servers/requests.hpp"
#include "history/history.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

class Operator {
 public:
  /// All arguments must outlive this object.
  Operator(const scenario::Scenario& scenario, Cluster& cluster, Requests& requests,
           history::History& history, ActionBounds& bounds);

  /// Call this when a node has become ready. Sends it `join` if it needs that, and returns whether it did.
  bool join_if_needed(NodeId node);

  /// Call this when the faults have ended. Resends `join` to nodes that show no sign of contact with the
  /// cluster, and starts the timer of `repeat_joins`.
  void join_again();

  /// Returns the cluster time at which `repeat_joins` must next be called. Returns kNever outside a recovery
  /// period, or if the description does not ask for repeated joins.
  Tick next() const { return history_.is_waiting() ? next_poll_ : kNever; }

  /// During a recovery period, resends the request `join` every 20 s to each node that the membership views
  /// show to be cut off from the cluster. It does so only if the description's `join` has `repeat = true`.
  /// Call this each time that the run advances; it does nothing before the time `next()`.
  void repeat_joins();

  /// Sends `leave` to the node, and SIGTERM if that request fails. Returns false if the description has no
  /// `leave`.
  bool ask_to_leave(NodeId node);

  void act(NodeId node, const std::string& action, std::optional<NodeId> target);

  /// Records that the step `fault` is the latest one to act on `node`. If a request to that node later fails,
  /// `conclude` names this step as the one that needed the request.
  void record_last_step(NodeId node, FaultId fault) { last_steps_[node] = fault; }

  /// Records that the node was asked to stop, but did not exit within its grace period. If its `leave`
  /// request is still open, that request counts as failed.
  void note_overdue(NodeId node);

  /// Reports the requests (`join`, `leave` or an action) that failed and never succeeded in the run, since
  /// the step that sent such a request has tested nothing. That makes the verdict inconclusive. If each of
  /// these steps has `optional = true` in the scenario, it gives only a warning.
  void conclude(metrics::ProgramResult& run_result) const;

 private:
  /// Returns the request that makes the node join: `join`, or else `setup`. Null if the node joins by itself.
  const scenario::RequestSpec* join_of(NodeId node) const;
  void join(NodeId node, std::string words);
  bool is_outside(NodeId node) const;
  void need(std::string_view key, NodeId node, std::string_view failure);
  void send_command(std::string_view key, const scenario::RequestSpec& request, NodeId node,
                    const Cluster::Details& details, Duration timeout, Requests::Done done);

  const scenario::Scenario& scenario_;
  Cluster& cluster_;
  Requests& requests_;
  history::History& history_;
  ActionBounds& bounds_;
  std::set<NodeId> sent_join_;  // Nodes that were sent a join request when they last became ready.
  std::set<NodeId>
      maybe_isolated_;  // Nodes that were sent a join or an action, which may have isolated them.
  std::set<NodeId> removed_;
  std::set<NodeId> leaving_;  // Nodes whose `leave` request is still open.
  Tick next_poll_ = kNever;
  std::map<NodeId, FaultId> last_steps_;
  // By request name, the reason to give for an inconclusive verdict if that request never succeeds.
  std::map<std::string_view, std::string> needed_;
  // By request name, its first failure while no fault was active. Unset once the request has succeeded.
  std::map<std::string_view, std::optional<metrics::Finding>> failures_;
};

}  // namespace hearsay::harness
