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
  /// cluster, and schedules `repeat_joins`.
  void join_again();

  /// The cluster time at which `repeat_joins` next polls for nodes outside the cluster, or kNever.
  Tick next() const { return history_.is_waiting() ? next_poll_ : kNever; }

  /// If the description's `join` has `repeat = true`, periodically resends it to the nodes that are still
  /// outside the cluster. Call this at each step.
  void repeat_joins();

  /// Sends `leave` to the node, and SIGTERM if that request fails. Returns false if the description has no
  /// `leave`.
  bool ask_to_leave(NodeId node);

  void act(NodeId node, const std::string& action, std::optional<NodeId> target);

  /// Attributes the later commands to `node` to `fault`.
  void note_step(NodeId node, FaultId fault) { last_steps_[node] = fault; }

  /// Records that the node did not exit within its grace period.
  void note_overdue(NodeId node);

  /// Reports the commands that never succeeded, since they have tested nothing. Such a command makes the
  /// verdict inconclusive, or gives only a warning if just optional faults needed it.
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
  std::set<NodeId> touched_;    // Nodes that were sent a join or an action, which may have isolated them.
  std::set<NodeId> removed_;
  std::set<NodeId> leaving_;  // Nodes whose `leave` request is still open.
  Tick next_poll_ = kNever;
  std::map<NodeId, FaultId> last_steps_;
  // By request key, the reason for an inconclusive verdict if that request never succeeds.
  std::map<std::string_view, std::string> needed_;
  // By request key, the first failure while no fault was open. Unset once the request has succeeded.
  std::map<std::string_view, std::optional<metrics::Finding>> failures_;
};

}  // namespace hearsay::harness
