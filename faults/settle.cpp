// The step `settle`: ends a round. All faults end, and later faults and writes wait until the cluster
// converges.

#include <algorithm>
#include <vector>

#include "faults/fault.hpp"

namespace hearsay::faults {
namespace {

class Settle final : public NodeFault {
 public:
  explicit Settle(const Context& context) : at_(context.rule.window.at) {}

  Tick next() const override { return at_; }

  std::uint64_t act(Tick now, NodeControl& control) override {
    if (now < at_) return 0;
    at_ = kNever;
    control.settle();
    return 1;
  }

 private:
  Tick at_;
};

std::vector<scenario::ParameterConflict> misfits_of_settle(const scenario::Fault& rule,
                                                           const scenario::Scenario& scenario) {
  if (rule.window.every != 0)
    return {{"every", "is not for settle: write one for each round", "no \"every\""}};
  const auto is_of_phase = [](const scenario::Expectation& each) { return !each.during.empty(); };
  if (scenario::expects_recovery(scenario) || std::ranges::any_of(scenario.expectations, is_of_phase))
    return {{"", "moves the times of later faults, so no expectation can have \"during\" or \"recovery\"",
             "other expectations"}};
  return {};
}

}  // namespace

Kind settle() {
  return {.known = {.declaration = {.name = "settle",
                                    .summary = "ends a round: all faults end, and the cluster must converge. "
                                               "Later faults and writes wait for that",
                                    .parameters = {},
                                    .worlds = "programs"},
                    .on_messages = false,
                    .lasting = false,
                    .effect = Effect::settles},
          .length_key = "",
          .misfits = misfits_of_settle,
          .why_unsupported = "for a built-in protocol, use \"after_heal\" in [[expect]]",
          .instruction = "End all faults, and wait until the cluster has converged",
          .narration = "all faults end, and the cluster gets time to converge",
          .on_nodes = new_fault<Settle>};
}

}  // namespace hearsay::faults
