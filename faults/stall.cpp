// The fault `stall`: delays single threads of a server at system calls, while its other threads keep running.

#include "base/stall.hpp"

#include <fmt/format.h>

#include "faults/lasting.hpp"

namespace hearsay::faults {
namespace {

class Stalling final : public LastingFault {
 public:
  explicit Stalling(const Context& context)
      : LastingFault(context),
        stall_{context.rule.get<double>("probability"), context.rule.get<Duration>("delay")} {}

  bool is_off() const override { return stall_.probability == 0 || stall_.longest == 0; }

 private:
  void begin(NodeId node, NodeControl& control) override { control.stall(node, stall_, true); }
  void end(NodeId node, NodeControl& control) override { control.stall(node, stall_, false); }

  Stall stall_;
};

/// Draws the keys of a stall: the defaults, more frequent stalls, or stalls as long as a typical timeout.
std::string drawn_stall(const RandomSource& random, const GeneratorContext& generator_context) {
  return fmt::format("{}\n{}", random.one_in(2, "all") ? "nodes = \"*\"" : generator_context.one(),
                     random.one_of("how", {"", "probability = \"25%\"", "delay = \"2s\""}));
}

}  // namespace

Kind stall() {
  return {
      .known =
          {.declaration =
               {.name = "stall",
                .summary =
                    "delays one thread of a server at a system call, while its other threads keep running",
                .parameters = {{"nodes", ParameterType::nodes, "*",
                                "which nodes; a random choice is made anew each time the fault starts"},
                               {"probability", ParameterType::share, "6%",
                                "for each call that reads, writes or connects"},
                               Parameter::duration("delay", "200ms", {0},
                                                   "the longest stall; each is this, halved 0 to 11 times")},
                .worlds = "servers"},
           .on_messages = false,
           .lasting = true,
           .effect = Effect::stalls},
      .generators =
          {{.name = "slow threads", .noun = "threads that stall", .keys = drawn_stall, .min_nodes = 1}},
      .why_unsupported = "Hearsay sees all system calls only of servers",
      .instruction =
          "Delay single threads of {nodes} at {probability} of their system calls, by up to {delay}",
      .narration = "single threads of {nodes} are up to {delay} late",
      .on_nodes = new_fault<Stalling>};
}

}  // namespace hearsay::faults
