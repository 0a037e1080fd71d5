// The fault `pause`: freezes nodes, so that their timers and messages wait until the fault ends.

#include "faults/lasting.hpp"

namespace hearsay::faults {
namespace {

class Pause final : public LastingFault {
 public:
  using LastingFault::LastingFault;

  void end_pause(NodeId node, NodeControl& control) override { release(node, control); }

 private:
  void begin(NodeId node, NodeControl& control) override { control.pause(node); }
  void end(NodeId node, NodeControl& control) override { control.resume(node); }
};

std::vector<FaultGenerator> generators_of_pause() {
  return {{.name = "freeze",
           .noun = "a pause",
           .keys = [](const RandomSource& random,
                      const GeneratorContext& context) { return context.some(random); },
           .weight = 2,
           .min_nodes = 1,
           .is_simple = true}};
}

}  // namespace

Kind pause() {
  return {
      .known = {.declaration =
                    {.name = "pause",
                     .summary = "pauses nodes: their timers and messages wait until the fault ends",
                     .parameters = {{"nodes", ParameterType::nodes, "",
                                     "which nodes; a random choice is made anew each time the fault starts"}},
                     .worlds = "sim, live, programs"},
                .on_messages = false,
                .lasting = true,
                .effect = Effect::pauses},
      .generators = generators_of_pause(),
      .blocks = true,
      .instruction = "Pause {nodes}",
      .narration = "{nodes} {is} paused",
      .on_nodes = new_fault<Pause>};
}

}  // namespace hearsay::faults
