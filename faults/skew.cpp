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
                    .lasting = true},
          .on_messages = nullptr,
          .on_nodes = [](const Context& context) -> std::unique_ptr<NodeFault> {
            return std::make_unique<Skew>(context);
          }};
}

}  // namespace hearsay::faults
