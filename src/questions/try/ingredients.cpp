#include "questions/try/ingredients.hpp"

#include <array>

#include "base/units.hpp"
#include "faults/kinds.hpp"

namespace hearsay::questions {
namespace {

constexpr std::array<std::string_view, 13> kIngredients = {"loss",    "bursts", "split", "alone",  "bridge",
                                                           "one way", "copies", "late",  "delays", "disorder",
                                                           "freeze",  "clock",  "crash"};

}  // namespace

PlannedFault planned(std::string_view name, const Draw& draw, Duration at, Duration length) {
  const auto [kind, drawing] = faults::drawing_named(name);
  const faults::Drawing& each = *drawing;
  const auto keys = [&each, own = draw.of(name)](NodeId nodes, Duration its_length) {
    return each.keys(own, nodes, its_length);
  };
  return {std::string(name),
          std::string(kind->known.declaration.name),
          std::string(each.noun),
          keys,
          at,
          length,
          each.least_nodes,
          each.maelstrom_has_it};
}

std::vector<std::string_view> other_ingredients(const Draw& draw, std::size_t count,
                                                const std::vector<PlannedFault>& faults) {
  std::vector<std::string_view> names;
  for (const NodeId index : draw.of("others").shuffled(kIngredients.size())) {
    const std::string_view each = kIngredients.at(index);
    const bool is_there = std::ranges::count(faults, each, &PlannedFault::name) > 0;
    if (names.size() < count && each != "clock" && each != "crash" && !is_there) names.push_back(each);
  }
  return names;
}

}  // namespace hearsay::questions
