// The fault `skew`: makes the clocks of nodes run fast or slow (`factor`), or makes their wall clocks jump
// (`step`).

#include <fmt/format.h>

#include "faults/lasting.hpp"
#include "faults/momentary.hpp"

namespace hearsay::faults {
namespace {

class Skew final : public LastingFault {
 public:
  explicit Skew(const Context& context)
      : LastingFault(context), factor_(context.rule.get<double>("factor")) {}

  bool is_off() const override { return factor_ == 1; }

 private:
  void begin(NodeId node, NodeControl& control) override { control.skew(node, factor_); }
  void end(NodeId node, NodeControl& control) override { control.unskew(node, factor_); }

  double factor_;
};

class Step final : public MomentaryFault {
 public:
  explicit Step(const Context& context)
      : MomentaryFault(context), step_(context.rule.get<Duration>("step")) {}

  bool is_off() const override { return step_ == 0; }

 private:
  bool hit(NodeId node, Tick, NodeControl& control) override {
    control.step_clock(node, step_);
    return true;
  }

  Duration step_;
};

std::vector<FaultGenerator> generators_of_skew() {
  return {{.name = "clock",
           .noun = "a wrong clock",
           .keys =
               [](const RandomSource& random, const GeneratorContext& generator_context) {
                 return fmt::format("{}\nfactor = {}", generator_context.some(random),
                                    random.one_of("factor", {"0.25", "0.5", "0.9", "1.1", "2", "4"}));
               },
           .min_nodes = 1},
          {.name = "step",
           .noun = "a clock jump",
           .keys =
               [](const RandomSource& random, const GeneratorContext& generator_context) {
                 return fmt::format("{}\nstep = \"{}{}\"", generator_context.some(random),
                                    random.one_in(2, "back") ? "-" : "",
                                    random.one_of("step", {"2s", "20s", "90s", "90s", "10m", "1h"}));
               },
           .min_nodes = 1,
           .has_length = false}};
}

}  // namespace

Kind skew() {
  return {
      .known =
          {.declaration =
               {.name = "skew",
                .summary =
                    "makes the clocks and timers of nodes run fast or slow, or lets their wall clocks jump",
                .parameters =
                    {{"nodes", ParameterType::nodes, "",
                      "which nodes; a random choice is made anew each time the fault starts"},
                     {"factor", ParameterType::factor, "none",
                      "speed of the nodes' clocks; 0.5: half as fast"},
                     Parameter{"step", ParameterType::step, "none",
                               "in place of factor: only the wall clock jumps, once and permanently"}
                         .only_for(Parameter::Needs::programs, "built-in nodes have no wall clock")},
                .worlds = "sim, live, programs in virtual time"},
           .on_messages = false,
           .lasting = true,
           .check =
               [](const scenario::Fault& rule) { return scenario::exactly_one_of(rule, {"factor", "step"}); },
           .effect = Effect::skews,
           .momentary_with = "step",
           .momentary_effect = Effect::steps},
      .generators = generators_of_skew(),
      .instruction = "Make the clock of {nodes} wrong",
      .narration = "the clock of {nodes} is wrong",
      .on_nodes = [](const Context& context) -> std::unique_ptr<NodeFault> {
        if (context.rule.has("step")) return std::make_unique<Step>(context);
        return std::make_unique<Skew>(context);
      }};
}

}  // namespace hearsay::faults
