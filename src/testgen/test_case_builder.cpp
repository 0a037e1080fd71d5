#include "testgen/test_case_builder.hpp"

#include <fmt/format.h>

#include <utility>

#include "scenario/groups.hpp"

namespace hearsay::testgen {

faults::GeneratorContext TestCaseBuilder::context_for(NodeId focus, Duration length) const {
  return {catalog.program.programs, test.nodes, focus, length, catalog.is_durable, {}, test.seed};
}

std::vector<NodeId> TestCaseBuilder::targets() const {
  static const scenario::ProgramConfig kAllAlike;
  const bool has_all =
      odds().side_services.occurs(faults::RandomSource(RandomKey(test.seed, "targets")), "all");
  return scenario::targets_among(has_all ? kAllAlike : catalog.program.programs, members);
}

std::vector<NodeId> TestCaseBuilder::shuffled(const faults::RandomSource& random) const {
  const std::vector<NodeId> all = targets();
  std::vector<NodeId> order = random.shuffled(static_cast<NodeId>(all.size()));
  for (NodeId& node : order) node = all[node];
  return order;
}

TestStep TestCaseBuilder::narrowed(const StepGenerator& generator, const faults::RandomSource& random,
                                   const faults::GeneratorContext& context, Duration at) {
  TestStep step = generator.step(random, context, at);
  std::vector<NodeId> order = context.order(random.of("link"));
  // If the generator has already restricted the sender or the receiver, it has used the step's main target,
  // which is first in `order`. Skip that node.
  std::size_t used = step.from != scenario::Selector() || step.to != scenario::Selector() ? 1 : 0;
  for (const auto end : generator.ends)
    if (used < order.size() && odds().one_end.occurs(random, end == &scenario::Fault::from ? "from" : "to"))
      step.*end = scenario::Selector::of_nodes({order[used++]});
  if (!generator.traffic.empty() &&
      (generator.generator->is_narrow || odds().one_traffic.occurs(random, "narrow")))
    any_of(generator.traffic, random, "traffic").narrow(step);

  return step;
}

void TestCaseBuilder::add(TestStep step) {
  if (const int count = ++names[step.name]; count > 1) step.name += fmt::format(" {}", count);
  step.is_optional = true;
  test.steps.push_back(std::move(step));
}

}  // namespace hearsay::testgen
