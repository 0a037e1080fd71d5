#include "base/random.hpp"
#include "faults/kinds.hpp"
#include "faults/lasting.hpp"
#include "faults/ramping.hpp"
#include "faults/scope.hpp"

namespace hearsay::faults {
namespace {

class Slow final : public Lasting, private Slowness {
 public:
  explicit Slow(const Context& context)
      : Lasting(context), key_(context.key), delay_(context.rule, "delay") {}

  bool off() const override { return delay_.zero(); }
  bool shared() const override { return true; }  // versions wait for each other

 private:
  void begin(NodeId node, NodeControl& control) override { control.slow(node, *this); }
  void end(NodeId node, NodeControl& control) override { control.unslow(node, *this); }

  Duration takes(NodeId node, Tick at) override {
    const std::uint64_t number = handled_[node]++;
    const auto low = static_cast<std::uint32_t>(number);
    const auto high = static_cast<std::uint32_t>(number >> 32);
    return delay_.of(key_.block(node, low, high, 0)[0], at);
  }

  Key key_;
  Span delay_;
  Memory<std::uint64_t> handled_;  // by node: messages so far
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
      .drawings =
          {{.name = "slow node",
            .noun = "a slow node",
            .keys =
                [](const Draw& draw, const Stage& stage) {
                  return fmt::format("{}\ndelay = \"{}ms\"", stage.one(), draw.one_of("delay", {5, 20, 100}));
                }}},
      .instruction = "Slow down {nodes}",
      .narration = "{nodes} {is} slow",
      .on_nodes = new_fault<Slow>};
}

}  // namespace hearsay::faults
