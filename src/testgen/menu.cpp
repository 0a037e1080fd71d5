#include "testgen/menu.hpp"

#include <algorithm>
#include <set>

#include "testgen/pairs.hpp"

namespace hearsay::testgen {
namespace {

using faults::Drawing;

/// A port from 32768 on was chosen by the machine, and is another one on each node.
std::vector<Way::Part> kinds_of_traffic(const Traffic& traffic) {
  constexpr std::uint16_t kFirstChosen = 32'768;
  std::vector<Way::Part> all;
  if (!traffic.udp.empty()) all = {{"udp"}, {"tcp"}};
  std::set<std::uint16_t> numbers = traffic.udp;
  numbers.insert(traffic.tcp.begin(), traffic.tcp.end());
  for (const std::uint16_t port : numbers)
    if (numbers.size() > 1 && port < kFirstChosen) all.push_back({.port = port});
  return all;
}

bool is_allowed(const Way& way, const Menu& menu, const Traffic& traffic) {
  const scenario::Search& search = menu.program.search;
  const Drawing::Place place = way.drawing->place;
  const bool lacks_datagrams =
      traffic.udp.empty() && !traffic.tcp.empty() && way.kind->target == faults::Target::datagrams;
  if (way.kind->known.effect == scenario::Effect::misleads && !traffic.most_named) return false;
  return std::ranges::count(search.without, way.kind->known.declaration.name) == 0 && !lacks_datagrams &&
         (place == Drawing::Place::anywhere || menu.program.programs.server) &&
         menu.nodes.value_or(kMaxNodes) >= way.drawing->least_nodes;
}

}  // namespace

Way Way::named(std::string_view name) {
  const auto [kind, drawing] = faults::drawing_named(name);
  return {kind, drawing};
}

Step Way::step(const faults::Draw& draw, const faults::Stage& stage, Duration at) const {
  Step step = step_of(std::string(drawing->name), kind->known.declaration.name, drawing->keys(draw, stage),
                      at, drawing->has_length ? std::optional(stage.length) : std::nullopt, stage.program);
  step.drawing = drawing;
  return step;
}

void add_ways(Menu& menu, const Traffic& traffic, const std::function<bool(const TestCase&)>& is_valid) {
  const faults::Stage stage = {menu.program.programs, menu.nodes.value_or(3), 0, kSecond, menu.is_durable};
  for (const faults::Kind& kind : faults::kinds())
    for (const Drawing& drawing : kind.drawings) {
      Way way = {&kind, &drawing};
      if (!is_allowed(way, menu, traffic) || !drawing.fits(stage)) continue;
      TestCase test = menu.blank;
      test.nodes = stage.nodes;
      const Step step = way.step(faults::Draw(Key(1, "menu")), stage, kSecond);
      const auto takes = [&](const auto& change) {
        test.steps = {step};
        change(test.steps.front());
        return is_valid(test);
      };
      if (!takes([](Step&) {})) continue;
      for (const auto end : {&scenario::Fault::from, &scenario::Fault::to})
        if (kind.known.on_messages && step.*end == scenario::Selector() &&
            takes([end](Step& own) { own.*end = scenario::Selector::of_nodes({0}); }))
          way.ends.push_back(end);
      for (const Way::Part& part : kinds_of_traffic(traffic))
        if (kind.known.on_messages && takes([&](Step& own) { part.narrow(own); }))
          way.traffic.push_back(part);

      if (!drawing.is_narrow || !way.traffic.empty()) menu.ways.push_back(std::move(way));
    }
  menu.pairs = pairs_of(menu);
}

}  // namespace hearsay::testgen
