// The fault `slow`: makes nodes handle one message at a time, each with a delay.

#include "base/random.hpp"
#include "faults/lasting.hpp"
#include "faults/ramping.hpp"
#include "faults/scope.hpp"

namespace hearsay::faults {
namespace {

class Slow final : public LastingFault, private Slowdown {
 public:
  explicit Slow(const Context& context)
      : LastingFault(context), key_(context.key), delay_(context.rule, "delay") {}

  bool is_off() const override { return delay_.zero(); }
  bool is_shared() const override { return true; }  // Versions queue behind each other at a slow node.

 private:
  void begin(NodeId node, NodeControl& control) override { control.slow(node, *this); }
  void end(NodeId node, NodeControl& control) override { control.unslow(node, *this); }

  Duration takes(NodeId node, Tick at) override {
    const std::uint64_t number = handled_[node]++;
    const auto low = static_cast<std::uint32_t>(number);
    const auto high = static_cast<std::uint32_t>(number >> 32);
    return delay_.of(key_.block(node, low, high, 0)[0], at);
  }

  RandomKey key_;
  RampedDuration delay_;
  StateByScope<std::uint64_t> handled_;  // By node: the number of messages handled so far.
};

}  // namespace

Kind slow() {
  return {
      .known = {.declaration =
                    {.name = "slow",
                     .summary = "makes nodes handle one message at a time, and slowly",
                     .parameters = {{"nodes", ParameterType::nodes, "",
                                     "which nodes; a random choice is made anew each time the fault starts"},
                                    {"delay", ParameterType::duration_range, "",
                                     "time for each message; a range or a distribution gives each its own"}},
                     .worlds = "sim, live, programs"},
                .on_messages = false,
                .lasting = true,
                .ramps = {"delay"},
                .effect = Effect::slows},
      .generators = {{.name = "slow node",
                      .noun = "a slow node",
                      .keys =
                          [](const RandomSource& random, const GeneratorContext& generator_context) {
                            return fmt::format("{}\ndelay = \"{}ms\"", generator_context.one(),
                                               random.one_of("delay", {5, 20, 100}));
                          }}},
      .instruction = "Slow down {nodes}",
      .narration = "{nodes} {is} slow",
      .on_nodes = new_fault<Slow>};
}

}  // namespace hearsay::faults
