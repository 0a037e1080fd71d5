#pragma once

// What an operator tells servers: to join, to leave, and the actions of the description.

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

  /// Call this when a node has got ready. Returns whether it is told to join.
  bool welcome(NodeId node);

  /// The faults are over. A join that has left no trace is given again.
  void join_again();

  /// When it next looks for nodes that are still outside, in the time of the cluster; kNever: it does not.
  Tick next() const { return history_.is_waiting() ? next_poll_ : kNever; }

  /// Call this after each step. Tells those nodes to join, if the description says that `join` repeats.
  void repeat_joins();

  /// Returns false if the description has no `leave`. If that fails, the node gets SIGTERM.
  bool ask_to_leave(NodeId node);

  void act(NodeId node, const std::string& action, std::optional<NodeId> target);

  /// The later commands to this node belong to this fault.
  void note_step(NodeId node, FaultId fault) { last_steps_[node] = fault; }

  /// The node has not left in its grace period.
  void note_overdue(NodeId node);

  /// A command that has never succeeded has tested nothing. If only optional faults needed it, that only
  /// warns.
  void conclude(metrics::ProgramResult& run_result) const;

 private:
  /// Null: the node joins by itself.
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
  std::set<NodeId> last_action_at_;  // to join, since they last started
  std::set<NodeId> touched_;         // by a join or an action, which may have left them alone
  std::set<NodeId> removed_;
  std::set<NodeId> leaving_;  // Their request `leave` has not ended.
  Tick next_poll_ = kNever;
  std::map<NodeId, FaultId> last_steps_;
  std::map<std::string_view, std::string> needed_;  // why a key is untested, unless it succeeds
  std::map<std::string_view, std::optional<metrics::Finding>>
      failures_;  // the first of each key; nothing: it has succeeded
};

}  // namespace hearsay::harness
