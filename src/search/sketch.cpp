#include "search/sketch.hpp"

#include <fmt/format.h>

#include <utility>

namespace hearsay::search {

faults::Stage Sketch::stage(NodeId focus, Duration length) const {
  return {menu.program.programs, test.nodes, focus, length, menu.is_durable, {}, test.seed};
}

Step Sketch::narrowed(const Way& way, const faults::Draw& draw, const faults::Stage& stage, Duration at) {
  Step step = way.step(draw, stage, at);
  std::vector<NodeId> order = stage.order(draw.of("link"));
  std::size_t used =
      step.keys.find("from") != nullptr || step.keys.find("to") != nullptr ? 1 : 0;  // that is the focus
  for (const std::string& end : way.ends)
    if (used < order.size() && draw.one_in(3, end)) step.set(fmt::format("{} = {}", end, order[used++]));
  if (!way.traffic.empty() && (way.drawing->is_narrow || draw.one_in(5, "narrow")))
    step.set(any_of(way.traffic, draw, "traffic"));
  return step;
}

void Sketch::add(Step step) {
  if (const int count = ++names[step.name]; count > 1) step.name += fmt::format(" {}", count);
  test.steps.push_back(std::move(step.set("optional = true")));
}

}  // namespace hearsay::search
