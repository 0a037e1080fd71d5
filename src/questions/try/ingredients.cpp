#include "questions/try/ingredients.hpp"

#include <array>

#include "base/units.hpp"

namespace hearsay::questions {
namespace {

/// The key "between": the first `first` nodes against the others, except the last `neither`.
std::string sides_of(const Draw& draw, NodeId nodes, std::uint64_t first, std::ptrdiff_t neither = 0) {
  std::vector<NodeId> all = draw.shuffled(nodes);
  const auto middle = all.begin() + static_cast<std::ptrdiff_t>(first);
  const auto end = all.end() - neither;
  std::sort(all.begin(), middle);
  std::sort(middle, end);
  return fmt::format("between = [[[{}], [{}]]]", fmt::join(all.begin(), middle, ", "),
                     fmt::join(middle, end, ", "));
}

struct Ingredient {
  std::string_view name;
  std::string_view kind;
  std::string_view noun;
  std::string (*keys)(const Draw& draw, NodeId nodes, Duration length);
  NodeId least_nodes = 2;
  bool maelstrom_has_it = false;
};

constexpr std::array kIngredients = {
    Ingredient{"loss", "drop", "loss",
               [](const Draw& draw, NodeId, Duration) { return draw.probability(5, 70); }},
    Ingredient{"bursts", "burst", "bursts of loss",
               [](const Draw& draw, NodeId, Duration) {
                 return fmt::format("{}\nburst_length = {}", draw.probability(15, 50),
                                    draw.number("length", 2, 10));
               }},
    Ingredient{"split", "partition", "a partition",
               [](const Draw& draw, NodeId nodes, Duration) { return sides_of(draw, nodes, nodes / 2); }, 2,
               true},
    Ingredient{"alone", "partition", "a partition",
               [](const Draw& draw, NodeId nodes, Duration) { return sides_of(draw, nodes, 1); }, 2, true},
    Ingredient{"bridge", "partition", "a partition with a bridge",
               [](const Draw& draw, NodeId nodes, Duration) {
                 return sides_of(draw, nodes, draw.number("first", 1, nodes - 2), 1);
               },
               3, true},
    Ingredient{"one way", "partition", "a one-way partition",
               [](const Draw& draw, NodeId nodes, Duration) {
                 return sides_of(draw, nodes, draw.number("first", 1, nodes - 1)) +
                        "\ndirection = \"one-way\"";
               }},
    Ingredient{"copies", "duplicate", "copies",
               [](const Draw& draw, NodeId, Duration) {
                 return fmt::format("{}\ncopies = {}", draw.probability(30, 100),
                                    draw.number("copies", 1, 2));
               }},
    Ingredient{"late", "reorder", "late messages",
               [](const Draw& draw, NodeId, Duration length) {
                 return fmt::format("{}\ndelay = \"0s..{}\"", draw.probability(20, 50),
                                    format_duration(length));
               }},
    Ingredient{"delays", "delay", "delays",
               [](const Draw& draw, NodeId, Duration) {
                 const std::uint64_t least = 50 * draw.number("least", 0, 10);
                 return fmt::format("delay = \"{}ms..{}ms\"", least, least + 50 * draw.number("more", 1, 20));
               }},
    Ingredient{"disorder", "reorder", "reordering",
               [](const Draw& draw, NodeId, Duration) {
                 return fmt::format("{}\nbehind = {}", draw.probability(10, 50),
                                    draw.number("behind", 1, 10));
               }},
    Ingredient{"freeze", "pause", "a pause",
               [](const Draw& draw, NodeId nodes, Duration) { return draw.few_nodes(nodes); }, 1},
    Ingredient{"clock", "skew", "a wrong clock",
               [](const Draw& draw, NodeId nodes, Duration) {
                 return fmt::format("{}\nfactor = {}", draw.few_nodes(nodes),
                                    draw.one_of("factor", {"0.25", "0.5", "0.9", "1.1", "2", "4"}));
               },
               1},
    Ingredient{"crash", "kill", "a downtime",
               [](const Draw& draw, NodeId nodes, Duration) {
                 return fmt::format("state = \"keep\"\nmoment = \"{}\"\nnodes = {{ count = {} }}",
                                    draw.one_in(4, "exact") ? "exact" : "busy",
                                    draw.one_in(2, "one") ? 1 : draw.number("nodes", 1, nodes));
               },
               1},
};

constexpr std::array kOnlyForServers = {
    Ingredient{"resets", "reset", "resets",
               [](const Draw& draw, NodeId, Duration) { return draw.probability(5, 50); }},
    Ingredient{"deaf", "drop", "a cut-off",
               [](const Draw&, NodeId, Duration) {
                 return std::string("probability = \"100%\"\nto = { count = 1 }");
               }},
    Ingredient{"outage", "kill", "a downtime",
               [](const Draw& draw, NodeId nodes, Duration) {
                 return "state = \"keep\"\n" + draw.few_nodes(nodes);
               }},
};

}  // namespace

PlannedFault planned(std::string_view name, const Draw& draw, Duration at, Duration length) {
  const auto* const usual = std::ranges::find(kIngredients, name, &Ingredient::name);
  const Ingredient& each =
      usual != kIngredients.end() ? *usual : *std::ranges::find(kOnlyForServers, name, &Ingredient::name);
  const auto keys = [&each, own = draw.of(name)](NodeId nodes, Duration its_length) {
    return each.keys(own, nodes, its_length);
  };
  return {std::string(name), std::string(each.kind), std::string(each.noun), keys, at, length,
          each.least_nodes,  each.maelstrom_has_it};
}

std::vector<std::string_view> other_ingredients(const Draw& draw, std::size_t count,
                                                const std::vector<PlannedFault>& faults) {
  std::vector<std::string_view> names;
  for (const NodeId index : draw.of("others").shuffled(kIngredients.size())) {
    const Ingredient& each = kIngredients.at(index);
    const bool is_there = std::ranges::count(faults, each.name, &PlannedFault::name) > 0;
    if (names.size() < count && each.kind != "skew" && each.kind != "kill" && !is_there)
      names.push_back(each.name);
  }
  return names;
}

}  // namespace hearsay::questions
