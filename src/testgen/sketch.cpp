#include "testgen/sketch.hpp"

#include <fmt/format.h>

#include <utility>

#include "scenario/groups.hpp"

namespace hearsay::testgen {

faults::Stage Sketch::stage(NodeId focus, Duration length) const {
  return {menu.program.programs, test.nodes, focus, length, menu.is_durable, {}, test.seed};
}

std::vector<NodeId> Sketch::targets() const {
  static const scenario::Programs kAllAlike;
  const bool has_all = odds().side_services.comes(faults::Draw(Key(test.seed, "targets")), "all");
  return scenario::targets_among(has_all ? kAllAlike : menu.program.programs, members);
}

std::vector<NodeId> Sketch::shuffled(const faults::Draw& draw) const {
  const std::vector<NodeId> all = targets();
  std::vector<NodeId> order = draw.shuffled(static_cast<NodeId>(all.size()));
  for (NodeId& node : order) node = all[node];
  return order;
}

Step Sketch::narrowed(const Way& way, const faults::Draw& draw, const faults::Stage& stage, Duration at) {
  Step step = way.step(draw, stage, at);
  std::vector<NodeId> order = stage.order(draw.of("link"));
  std::size_t used =
      step.from != scenario::Selector() || step.to != scenario::Selector() ? 1 : 0;  // that is the focus
  for (const auto end : way.ends)
    if (used < order.size() && odds().one_end.comes(draw, end == &scenario::Fault::from ? "from" : "to"))
      step.*end = scenario::Selector::of_nodes({order[used++]});
  if (!way.traffic.empty() && (way.drawing->is_narrow || odds().one_traffic.comes(draw, "narrow")))
    any_of(way.traffic, draw, "traffic").narrow(step);

  return step;
}

void Sketch::add(Step step) {
  if (const int count = ++names[step.name]; count > 1) step.name += fmt::format(" {}", count);
  step.is_optional = true;
  test.steps.push_back(std::move(step));
}

}  // namespace hearsay::testgen
