#include "faults/takedown.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "faults/momentary.hpp"

namespace hearsay::faults {
namespace {

/// An internal value of the key `state`: keep all files, including unsynced ones. Scenario files cannot use
/// it.
constexpr const char* kSynced = "synced";

class TakedownFault final : public MomentaryFault {
 public:
  TakedownFault(const Context& context, Takedown::Mode how)
      : MomentaryFault(context), takedown_(takedown_of(context.rule, how)) {
    if (context.rule.has(kRestart)) downtimes_.emplace(context);
  }

  Tick next() const override { return std::min(next_opening(), restarts_.next()); }
  void heal(Tick now, NodeControl& control) override { restarts_.heal(now, control); }
  std::uint64_t count_affected() const override { return restarts_.count() + leaving_.size(); }
  bool kills() const override { return next_opening() != kNever; }

  bool is_shared() const override { return downtimes_ && downtimes_->vary(); }

  void observe_nodes(Tick now, const NodeControl& control) override {
    std::erase_if(leaving_, [&](NodeId node) { return plan_restart(node, now, control); });
  }

 private:
  bool takes_substitutes() const override { return true; }

  bool hit(NodeId node, Tick now, NodeControl& control) override {
    if (!control.take_down(node, takedown_)) return false;
    if (!plan_restart(node, now, control)) leaving_.push_back(node);
    return true;
  }

  /// Schedules the restart of a node. Returns false, and does nothing, if the node has not exited yet.
  bool plan_restart(NodeId node, Tick now, const NodeControl& control) {
    if (control.is_leaving(node)) return false;
    restarts_.add(downtimes_ ? now + downtimes_->next() : kNever, node, control);
    return true;
  }

  Takedown takedown_;
  std::optional<DowntimeSampler> downtimes_;
  std::vector<NodeId> leaving_;
  Restarts restarts_;
};

}  // namespace

Takedown takedown_of(const scenario::Fault& rule, Takedown::Mode how) {
  return {.how = how,
          .wipe = rule.says("state", "wipe"),
          .is_busy = rule.says("moment", "busy"),
          .moves = rule.says("address", "new"),
          .grace = rule.has("grace") ? rule.get<Duration>("grace") : 0,
          .comes_back = rule.has(kRestart),
          .syncs_first = rule.says("state", kSynced),
          .tears = rule.says("unsynced", "torn")};
}

std::unique_ptr<NodeFault> make_takedown_fault(const Context& context, Takedown::Mode how) {
  return std::make_unique<TakedownFault>(context, how);
}

scenario::Fault with_data_and_address_kept(scenario::Fault rule) {
  rule.parameters["state"] = kSynced;
  rule.parameters["address"] = "same";
  return rule;
}

std::vector<Parameter> parameters_of_takedown(std::vector<std::string_view> states, const Parameter& own) {
  return {
      {"nodes", ParameterType::nodes, "",
       "which nodes; a random choice is made anew each time the fault starts, among the nodes that are up"},
      {kRestart, ParameterType::duration_range, "never", "how long the nodes stay down"},
      Parameter::choice("state", std::move(states), kMeaningOfState),
      own,
      Parameter::choice("address", {"same", "new"},
                        "new: a server comes back with its name, at another address")
          .only_for(Parameter::Needs::servers, "only their machines have addresses")};
}

}  // namespace hearsay::faults
