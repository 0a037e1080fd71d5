#pragma once

// Times the actions that have `within`, and asks for their effects. A bound is judged only if the cluster had
// settled, and no fault acts meanwhile. Actions that overlap on such a cluster are timed, too.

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
  /// `is_correct` says whether no check has a complaint now. All arguments must outlive this object.
  ActionBounds(const Cluster& cluster, Requests& requests, history::History& history,
               const faults::FaultLayer& faults, std::function<bool()> is_correct);

  void observe(const history::HistoryEvent& record);

  /// The node is told the action now. Call the result when that request has ended.
  Requests::Done begin(NodeId node, std::string_view name, const scenario::RequestSpec& request,
                       const Cluster::Details& details);

  /// When `work` is next needed, in the time of the cluster.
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
    Tick next_poll = kNever;  // for its effect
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
  Tick round_began_ = kEver;
  Tick last_action_at_ = kEver;      // A node was last told an action at this time.
  Tick previous_action_at_ = kEver;  // This is the last such time before `last_action_at_`.
  Tick last_polled_at_ = kEver;      // It last asked whether the cluster is right at this time.
  Tick wrong_at_ = kEver;            // The last look that found it wrong came at this time.
};

}  // namespace hearsay::harness
