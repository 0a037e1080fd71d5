#include "faults/kinds.hpp"
#include "faults/lasting.hpp"

namespace hearsay::faults {
namespace {

class Skew final : public Lasting {
 public:
  explicit Skew(const Context& context) : Lasting(context), factor_(context.rule.get<double>("factor")) {}

  bool off() const override { return factor_ == 1; }

 private:
  void begin(NodeId node, NodeControl& control) override { control.skew(node, factor_); }
  void end(NodeId node, NodeControl& control) override { control.unskew(node, factor_); }

  double factor_;
};

std::vector<Drawing> drawings_of_skew() {
  return {{"clock", "a wrong clock",
           [](const Draw& draw, NodeId nodes, Duration) {
             return fmt::format("{}\nfactor = {}", draw.few_nodes(nodes),
                                draw.one_of("factor", {"0.25", "0.5", "0.9", "1.1", "2", "4"}));
           },
           1}};
}

}  // namespace

Kind skew() {
  return {.known = {.declaration = {.name = "skew",
                                    .summary = "makes the clocks and timers of nodes run fast or slow",
                                    .parameters = {{"nodes", ParameterType::nodes, "",
                                                    "which nodes; a random choice is drawn at each opening"},
                                                   {"factor", ParameterType::factor, "",
                                                    "speed of the nodes' clocks; 0.5: half as fast"}},
                                    .worlds = "sim, live, programs in virtual time"},
                    .on_messages = false,
                    .lasting = true,
                    .effect = Effect::skews},
          .drawings = drawings_of_skew(),
          .on_messages = nullptr,
          .on_nodes = [](const Context& context) -> std::unique_ptr<NodeFault> {
            return std::make_unique<Skew>(context);
          }};
}

}  // namespace hearsay::faults
#include <fmt/format.h>
