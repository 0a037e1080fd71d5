#pragma once

// Checks that operator actions take effect in time. An action in the description may set a time bound,
// `within`, and a request `effect`, which succeeds once the action has worked. This class times each such
// action, and polls its `effect`. A bound is evaluated only if the cluster was correct before the action, and
// no fault acts until it completes. Actions that overlap each other on such a cluster are evaluated, too.

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "faults/fault_layer.hpp"
#include "harness/servers/requests.hpp"
#include "history/history.hpp"

namespace hearsay::harness {

class ActionBounds {
 public:
  /// `is_correct` returns whether all checks are satisfied now. All arguments must outlive this object.
  ActionBounds(const Cluster& cluster, Requests& requests, history::History& history,
               const faults::FaultLayer& faults, std::function<bool()> is_correct);

  void observe(const history::HistoryEvent& record);

  /// Starts timing an action that is being sent to `node`. Returns the callback to invoke when the action's
  /// request completes.
  Requests::Done begin(NodeId node, std::string_view name, const scenario::RequestSpec& request,
                       const Cluster::Details& details);

  /// The cluster time at which `work` must next be called, or kNever.
  Tick next() const;
  void work();

  bool is_waiting() const { return !timed_.empty(); }

 private:
  struct Timed {
    NodeId node;
    std::string_view name;
    const scenario::RequestSpec* request;
    Cluster::Details details;
    FaultId by;
    Tick asked;
    bool has_succeeded = false;
    Tick next_poll = kNever;  // When to next send the `effect` request.
    std::string why = "no answer came";
    bool overlaps = false;

    Tick deadline() const { return asked + request->within; }
  };

  Tick now() const { return cluster_.run_time(); }
  std::optional<std::string> why_not_evaluated(const scenario::RequestSpec& request) const;
  void give_up(const std::string& why);
  void observe_fault_free_time();
  void take_response(std::uint64_t number, const std::string& failure);
  void end(std::uint64_t number, history::BoundAction::Status is, std::string why);

  const Cluster& cluster_;
  Requests& requests_;
  history::History& history_;
  const faults::FaultLayer& faults_;
  std::function<bool()> is_correct_;
  std::map<std::uint64_t, Timed> timed_;
  std::uint64_t count_ = 0;
  Tick round_began_ = kBeforeAllTime;
  Tick last_action_at_ = kBeforeAllTime;      // When an action was last sent to any node.
  Tick previous_action_at_ = kBeforeAllTime;  // The previous value of `last_action_at_`.
  Tick last_polled_at_ = kBeforeAllTime;      // When `is_correct_` was last polled.
  Tick wrong_at_ = kBeforeAllTime;            // When a poll last found the cluster incorrect.
};

}  // namespace hearsay::harness
