#include "testgen/fault_catalog.hpp"

#include <algorithm>
#include <set>

#include "testgen/pairs.hpp"

namespace hearsay::testgen {
namespace {

using faults::FaultGenerator;

/// Returns the protocols and ports to which a step can be restricted. Ephemeral ports (32768 and up) are
/// omitted, since they differ from node to node.
std::vector<StepGenerator::Part> kinds_of_traffic(const FaultFreeTraffic& traffic) {
  constexpr std::uint16_t kFirstChosen = 32'768;
  std::vector<StepGenerator::Part> all;
  if (!traffic.udp.empty()) all = {{"udp"}, {"tcp"}};
  std::set<std::uint16_t> numbers = traffic.udp;
  numbers.insert_range(traffic.tcp);
  for (const std::uint16_t port : numbers)
    if (numbers.size() > 1 && port < kFirstChosen) all.push_back({.port = port});
  return all;
}

bool is_allowed(const StepGenerator& generator, const FaultCatalog& catalog,
                const FaultFreeTraffic& traffic) {
  const scenario::SearchConfig& search = catalog.program.search;
  const FaultGenerator::Position place = generator.generator->place;
  const bool has_no_datagrams = traffic.udp.empty() && !traffic.tcp.empty() &&
                                generator.kind->target == faults::TargetTraffic::datagrams;
  if (generator.kind->known.effect == scenario::Effect::misleads && !traffic.most_looked_up) return false;
  if (const auto needs = generator.generator->needs; needs && !traffic.activities.contains(*needs))
    return false;
  return !std::ranges::contains(search.without, generator.kind->known.declaration.name) &&
         !has_no_datagrams &&
         (place == FaultGenerator::Position::anywhere || catalog.program.programs.server) &&
         catalog.nodes.value_or(kMaxNodes) >= generator.generator->min_nodes;
}

}  // namespace

StepGenerator StepGenerator::named(std::string_view name) {
  const auto [kind, generator] = faults::generator_named(name);
  return {kind, generator};
}

TestStep StepGenerator::step(const faults::RandomSource& random, const faults::GeneratorContext& context,
                             Duration at) const {
  TestStep step =
      step_of(std::string(generator->name), kind->known.declaration.name, generator->keys(random, context),
              at, generator->has_length ? std::optional(context.length) : std::nullopt, context.program);
  step.generator = generator;
  return step;
}

void add_step_generators(FaultCatalog& catalog, const FaultFreeTraffic& traffic,
                         const std::function<bool(const TestCase&)>& is_valid) {
  const faults::GeneratorContext context = {catalog.program.programs, catalog.nodes.value_or(3), 0, kSecond,
                                            catalog.is_durable};
  for (const faults::Kind& kind : faults::kinds())
    for (const FaultGenerator& generator : kind.generators) {
      StepGenerator step_generator = {&kind, &generator};
      if (!is_allowed(step_generator, catalog, traffic) || !generator.fits(context)) continue;
      TestCase test = catalog.blank;
      test.nodes = context.nodes;
      const TestStep step = step_generator.step(faults::RandomSource(RandomKey(1, "menu")), context, kSecond);
      const auto takes = [&](const auto& change) {
        test.steps = {step};
        change(test.steps.front());
        return is_valid(test);
      };
      if (!takes([](TestStep&) {})) continue;
      for (const auto end : {&scenario::Fault::from, &scenario::Fault::to})
        if (kind.known.on_messages && step.*end == scenario::Selector() &&
            takes([end](TestStep& own) { own.*end = scenario::Selector::of_nodes({0}); }))
          step_generator.ends.push_back(end);
      for (const StepGenerator::Part& part : kinds_of_traffic(traffic))
        if (kind.known.on_messages && takes([&](TestStep& own) { part.narrow(own); }))
          step_generator.traffic.push_back(part);

      if (!generator.is_narrow || !step_generator.traffic.empty())
        catalog.generators.push_back(std::move(step_generator));
    }
  catalog.pairs = pairs_of(catalog);
}

}  // namespace hearsay::testgen
