// Implements the parser for the key `between`, which types.hpp declares. Its value names two sets of nodes,
// the *sides* of a partition or of a latency, or several such pairs.

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "scenario/types.hpp"
#include "scenario/written.hpp"

namespace hearsay::scenario {
namespace {

constexpr std::size_t kMaxPairs = 100;
constexpr std::string_view kTwoSides =
    "two selectors of nodes, such as [\"0..4\", \"5..9\"], or an array of such pairs";

using SidesRead = ParsedValue<std::vector<PartitionSides>>;

/// Returns a node that both sides list explicitly, if there is one.
std::optional<NodeId> on_both(const PartitionSides& sides) {
  for (const NodeRange& a : sides.a.ranges)
    for (const NodeRange& b : sides.b.ranges)
      if (a.first <= b.last && b.first <= a.last) return std::max(a.first, b.first);
  return {};
}

/// Returns a random group that both sides list, or null.
const RandomGroup* group_on_both(const PartitionSides& sides) {
  const auto& others = sides.b.groups;
  for (const RandomGroup& group : sides.a.groups)
    if (std::ranges::contains(others, group)) return &group;
  return nullptr;
}

/// Returns an error message if the two sides overlap, and otherwise an empty string.
std::string overlap(const PartitionSides& sides) {
  using Kind = Selector::Kind;
  if (sides.a.kind == Kind::all)
    return "has \"*\" as the first side: \"*\" means all other nodes, so write it second";
  if (sides.a.kind == Kind::initiator && sides.b.kind == Kind::initiator)
    return "has the initiator on both sides";
  if (const auto node = on_both(sides)) return fmt::format("has node {} on both sides", *node);
  if (const RandomGroup* group = group_on_both(sides))
    return fmt::format("has the group {} on both sides", quote(group->name));
  return "";
}

bool is_pair(const Node& array) { return array.array().size() == 2; }

/// Whether `arrays` has the form [[nodes of side A], [nodes of side B]]. If both inner arrays have exactly
/// two elements, they are read as two pairs of sides instead.
bool are_two_lists(const Array& arrays) {
  return arrays.size() == 2 && !std::ranges::all_of(arrays, is_pair);
}

/// Whether `between` has the ambiguous form [[a, b], [c, d]], which could be two node lists or two pairs of
/// sides.
bool are_two_flat_pairs(const Node& between) {
  const auto is_flat = [](const Node& side) {
    return side.is<std::int64_t>() || (side.is<Text>() && side.text() != "*" && side.text() != "initiator");
  };
  return is_pair(between) && std::ranges::all_of(between.array(), [&](const Node& pair) {
           return is_pair(pair) && std::ranges::all_of(pair.array(), is_flat);
         });
}

/// Reads two sides, or several pairs of sides.
class SidesReader {
 public:
  SidesReader(SelectorContext what, const ClusterNames& members)
      : what_(what), side_(selector(what, members)) {}

  SidesRead read(const Node& node) const {
    const auto array = node.as<Array>();
    if (array == nullptr) return bad_value(mismatch(kTwoSides, node));
    if (node.is_array_of<Array>() && !are_two_lists(*array)) return pairs(node);
    if (array->size() != 2)
      return bad_value(fmt::format("must be {}, not {} selectors", kTwoSides, array->size()));
    std::vector<PartitionSides> one(1);
    const std::string why = pair(*array, one.front());
    return why.empty() ? SidesRead{std::move(one)} : bad_value(why);
  }

 private:
  SidesRead pairs(const Node& node) const {
    const Array& array = node.array();
    if (array.size() > kMaxPairs)
      return bad_value(fmt::format("has {} pairs; at most {} are possible", array.size(), kMaxPairs));
    std::vector<PartitionSides> all(array.size());
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (!is_pair(array[i]))
        return bad_value(
            fmt::format("has {}, and list {} is not a pair: write two sides, as in [[0, 1, 2], [3, 4]], or "
                        "pairs of sides, as in [[\"0..2\", \"*\"], [3, 4]]",
                        format_count(array.size(), "list"), i + 1));
      const std::string why = pair(array[i].array(), all[i]);
      if (!why.empty()) return bad_value(fmt::format("has a wrong pair {}: it {}", i + 1, why));
    }
    const auto is_link = [](const PartitionSides& two) { return two.a.is_one_node() && two.b.is_one_node(); };
    if (!are_two_flat_pairs(node) || !std::ranges::all_of(all, is_link)) return all;
    Node links = node;
    keep_as_pairs(links);
    if (PartitionSides two; !pair(array, two).empty())
      return bad_value("looks like two sides. For two links, write " + toml_value(links));
    return bad_value(
        fmt::format("may mean two sides, or two links. For the sides, write [{}]. For the links, write {}",
                    toml_value(node), toml_value(links)));
  }

  /// Reads the pair `two` into `into`. Returns an error message, or an empty string on success.
  std::string pair(const Array& two, PartitionSides& into) const {
    ParsedValue<Selector> a = side_.read(two.front());
    if (!a) return "has a first side that " + a.error().why;
    ParsedValue<Selector> b = side_.read(two.back());
    if (!b) return "has a second side that " + b.error().why;
    into = {*std::move(a), *std::move(b)};
    return what_ == SelectorContext::side ? overlap(into) : "";
  }

  SelectorContext what_;
  ValueType<Selector> side_;
};

}  // namespace

void keep_as_pairs(Node& between) {
  if (!are_two_flat_pairs(between)) return;
  for (Node& pair : std::get<Array>(between.value))
    for (Node& side : std::get<Array>(pair.value)) side.value = Array{side};
}

ValueType<std::vector<PartitionSides>> sides(SelectorContext what, const ClusterNames& members) {
  const SidesReader reader(what, members);
  return {std::string(kTwoSides), [reader](const Node& node) { return reader.read(node); }};
}

}  // namespace hearsay::scenario
