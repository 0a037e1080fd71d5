#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "base/bytes.hpp"
#include "base/wide.hpp"
#include "faults/kinds.hpp"
#include "faults/probability.hpp"
#include "faults/selection.hpp"
#include "faults/traffic_filter.hpp"
#include "faults/traits.hpp"

namespace hearsay::faults {
namespace {

HEARSAY_WIDE void add_crossing(std::size_t count, const std::uint8_t* from, const std::uint8_t* to,
                               std::uint8_t* marks) {
  for (std::size_t i = 0; i < count; ++i) marks[i] = static_cast<std::uint8_t>(marks[i] | (from[i] & to[i]));
}

HEARSAY_WIDE void keep(std::size_t count, const std::uint8_t* kept, std::uint8_t* marks) {
  for (std::size_t i = 0; i < count; ++i) marks[i] &= kept[i];
}

struct Pair {
  NodeSelection a;
  NodeSelection b;
};

std::vector<Pair> pairs_of(const Context& context) {
  std::vector<Pair> pairs;
  for (const scenario::PartitionSides& sides :
       context.rule.get<std::vector<scenario::PartitionSides>>("between")) {
    const std::size_t number = pairs.size();
    pairs.push_back({NodeSelection(sides.a, context, fmt::format("a{}", number)),
                     NodeSelection(sides.b, context, fmt::format("b{}", number))});
    NodeSelection::keep_apart(pairs.back().b, pairs.back().a);
  }
  return pairs;
}

bool is_unreachable(const scenario::Fault& rule) { return rule.has("how") && rule.is("how", "unreachable"); }

std::vector<scenario::ParameterConflict> check_partition(const scenario::Fault& rule) {
  if (!is_unreachable(rule) || !TrafficFilter(rule).is_narrow()) return {};
  return {{rule.port != 0              ? "port"
           : !rule.spares_a_protocol() ? "opened_by"
                                       : "protocol",
           "cannot be combined with how = \"unreachable\": without a route, all sends fail",
           "how = \"silent\""}};
}

/// The fault `partition`: drops every message that crosses from one side to the other, for any of its pairs
/// of sides.
class Partition final : public MessageFault {
 public:
  explicit Partition(const Context& context)
      : both_ways_(context.rule.get<std::string>("direction") == "both"),
        fails_sends_(is_unreachable(context.rule)),
        pairs_(pairs_of(context)) {}

  std::uint64_t apply(MessageBatch& batch, MessageMask eligible, FaultId id, Effects&) override {
    drop_messages(batch, eligible, id);
    return sum_of_bytes(eligible);
  }

  bool cuts_links() const override { return true; }
  bool fails_sends() const override { return fails_sends_; }

  void narrow(const MessageBatch& batch, std::uint64_t opening, const Effects&,
              std::span<std::uint8_t> eligible) override {
    crossing_.assign(batch.size(), 0);
    for (Pair& pair : pairs_) {
      find_sides(batch.from(), opening, pair, from_);
      find_sides(batch.to(), opening, pair, to_);
      add_crossing(batch.size(), from_.a.data(), to_.b.data(), crossing_.data());
      if (both_ways_) add_crossing(batch.size(), from_.b.data(), to_.a.data(), crossing_.data());
    }
    keep(batch.size(), crossing_.data(), eligible.data());
  }

 private:
  /// For each sender, or each receiver, of a batch: `a` has a 1 if the node is on side a, and `b` if it is on
  /// side b.
  struct Sides {
    std::vector<std::uint8_t> a;
    std::vector<std::uint8_t> b;
  };

  /// Fills `sides` for `nodes`. A node that both selectors match belongs to side a.
  static void find_sides(std::span<const NodeId> nodes, std::uint64_t opening, Pair& pair, Sides& sides) {
    sides.a.assign(nodes.size(), 1);
    sides.b.assign(nodes.size(), 1);
    pair.a.mark(nodes, opening, sides.a);
    pair.b.mark(nodes, opening, sides.b);
    for (std::size_t i = 0; i < nodes.size(); ++i) sides.b[i] = sides.a[i] != 0 ? 0 : sides.b[i];
  }

  bool both_ways_;
  bool fails_sends_;
  std::vector<Pair> pairs_;
  Sides from_;
  Sides to_;
  std::vector<std::uint8_t> crossing_;
};

std::string text_of_side(std::span<NodeId> nodes) {
  std::ranges::sort(nodes);
  return nodes.size() == 1 ? fmt::to_string(nodes[0]) : fmt::format("[{}]", fmt::join(nodes, ", "));
}

std::string drawn_halves(const RandomSource& random, const GeneratorContext& context) {
  std::vector<NodeId> half = context.half(random);
  return fmt::format("between = [{}, \"*\"]", text_of_side(half));
}

/// Returns the TOML key `between` for a random partition. One side has `first` nodes, including
/// `context.focus`, the main target of the step. The other side has `second` nodes, or all remaining nodes if
/// `second` is 0. With `is_focus_last`, `context.focus` is among the remaining nodes instead.
std::string drawn_sides(const RandomSource& random, const GeneratorContext& context, std::uint64_t first,
                        std::uint64_t second = 0, bool is_focus_last = false) {
  std::vector<NodeId> all = context.order(random);
  if (is_focus_last) std::ranges::reverse(all);
  const std::string a = text_of_side(std::span(all).first(first));
  const std::string b = second == 0 ? "\"*\"" : text_of_side(std::span(all).subspan(first, second));
  return first > 1 && second > 1 ? fmt::format("between = [[{}, {}]]", a, b)
                                 : fmt::format("between = [{}, {}]", a, b);
}

std::vector<FaultGenerator> generators_of_partition() {
  return {
      {.name = "split", .noun = "a partition", .keys = drawn_halves, .weight = 2, .maelstrom_has_it = true},
      {.name = "alone",
       .noun = "a partition",
       .keys = [](const RandomSource& random,
                  const GeneratorContext& context) { return drawn_sides(random, context, 1); },
       .weight = 4,
       .suits_long_runs = true,
       .maelstrom_has_it = true,
       .is_simple = true},
      {.name = "link",
       .noun = "a cut link",
       .keys = [](const RandomSource& random,
                  const GeneratorContext& context) { return drawn_sides(random, context, 1, 1); },
       .suits_long_runs = true,
       .maelstrom_has_it = true},
      {.name = "bridge",
       .noun = "a partition with a bridge",
       .keys =
           [](const RandomSource& random, const GeneratorContext& context) {
             const std::uint64_t first = random.number("first", 1, context.nodes - 2);
             return drawn_sides(random, context, first, context.nodes - 1 - first);
           },
       .min_nodes = 3,
       .maelstrom_has_it = true},
      {.name = "no route",
       .noun = "a missing route",
       .keys =
           [](const RandomSource& random, const GeneratorContext& context) {
             return (random.one_in(2, "alone") ? drawn_sides(random, context, 1)
                                               : drawn_halves(random, context)) +
                    "\nhow = \"unreachable\"";
           },
       .crashes_many_programs = true},
      {.name = "one way",
       .noun = "a one-way partition",
       .keys =
           [](const RandomSource& random, const GeneratorContext& context) {
             if (context.wants_simple)
               return drawn_sides(random, context, context.nodes - 1, 0, true) + "\ndirection = \"one-way\"";
             const std::uint64_t first = random.number("first", 1, context.nodes - 1);
             const std::uint64_t second = random.one_in(3, "one") ? 1 : 0;
             return drawn_sides(random, context, first, second, second == 0 && random.one_in(2, "deaf")) +
                    "\ndirection = \"one-way\"";
           },
       .weight = 2,
       .is_simple = true}};
}

scenario::FaultTraits traits_of_partition(const scenario::Fault& rule) {
  scenario::FaultTraits traits = usual_traits(rule);
  if (const auto* const sides = rule.find<std::vector<scenario::PartitionSides>>("between"))
    traits.sides = *sides;
  traits.is_one_way = rule.says("direction", "one-way");
  return traits;
}

}  // namespace

std::vector<std::array<std::vector<NodeId>, 2>> sides_of(const scenario::Fault& rule, std::uint64_t seed,
                                                         NodeId nodes, std::uint64_t opening) {
  std::vector<std::array<std::vector<NodeId>, 2>> all;
  if (rule.kind != "partition") return all;
  for (Pair& pair : pairs_of(context_of(rule, seed, nodes))) {
    all.push_back({pair.a.nodes(opening), pair.b.nodes(opening)});
    std::erase_if(all.back()[1], [&](NodeId node) { return pair.a.matches(node, opening); });
  }
  return all;
}

Kind partition() {
  return {
      .known = {.declaration =
                    {.name = "partition",
                     .summary = "drops every message that crosses from one side to the other",
                     .parameters = {{"between", ParameterType::sides, "",
                                     "the sides that cannot reach each other, such as [\"0..1\", \"2..3\"] "
                                     "or [[0, 1, 2], [3, 4]]; or a list of such pairs"},
                                    {"direction",
                                     ParameterType::choice,
                                     "both",
                                     "one-way: only from the first side to the second",
                                     {"both", "one-way"}},
                                    Parameter::choice(
                                        "how", {"silent", "unreachable"},
                                        "unreachable: the sends of servers also fail, with ENETUNREACH")
                                        .only_for(Parameter::Needs::servers, "only their sends can fail")},
                     .worlds = "sim, live, programs"},
                .on_messages = true,
                .lasting = true,
                .on_links = false,
                .check = check_partition,
                .effect = Effect::separates,
                .traits = traits_of_partition},
      .generators = generators_of_partition(),
      .milder = {{"how", "silent"}},
      .blocks = true,
      .instruction = "Cut the network between {between}",
      .narration = "the network is cut between {between}",
      .on_messages = new_fault<Partition>};
}

}  // namespace hearsay::faults
