#pragma once

// The types of values that the keys of a scenario may hold. Each type says how to read a value, and what an
// error names as allowed.

#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/parameter.hpp"
#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Why a node gives no value.
struct BadValue {
  std::string why = {};                   ///< Follows `"fanout" in [gossip] ` in an error.
  std::vector<InputProblem> inside = {};  ///< Problems that have places of their own.
};

template <typename T>
using ParsedValue = std::expected<T, BadValue>;

inline std::unexpected<BadValue> bad_value(std::string why) {
  return std::unexpected(BadValue{std::move(why)});
}

template <typename T>
struct ValueType {
  std::string allowed;  ///< "a whole number of at least 1, such as 3"
  std::function<ParsedValue<T>(const Node&)> read;
  std::vector<std::string_view> words = {};  ///< If it has any, the value is one of them.
};

/// What a type allows, without the means to read it.
struct AllowedValues {
  std::string text;
  std::vector<std::string_view> words = {};
};

inline constexpr std::int64_t kHighestPort = 65'535;

/// `must be {allowed}, not {what the node holds}`.
std::string mismatch(std::string_view allowed, const Node& node);

/// The type whose values are those of `type`, changed by `convert`.
template <typename To, typename From, typename Convert>
ValueType<To> converted(ValueType<From> type, Convert convert) {
  return {type.allowed,
          [read = std::move(type.read), convert](const Node& node) -> ParsedValue<To> {
            return read(node).transform(convert);
          },
          type.words};
}

/// Reads each element of a list. The first wrong one gives the reason.
template <typename T>
ParsedValue<std::vector<T>> read_each(const ValueType<T>& type, const Array& list) {
  std::vector<T> all;
  for (const Node& each : list) {
    ParsedValue<T> one = type.read(each);
    if (!one) return bad_value(std::move(one.error().why));
    all.push_back(*std::move(one));
  }
  return all;
}

/// From `min` to `max`.
ValueType<std::int64_t> whole_number(std::int64_t min, std::int64_t max, std::int64_t example);

/// From `min` to kLongest.
ValueType<Duration> duration(Duration min, std::string_view example);
ValueType<Duration> signed_duration();

/// A list of times of a run. The result ascends.
ValueType<std::vector<Tick>> times();

/// A constant or a range.
ValueType<DurationModel> duration_range();

/// A constant, a range or a distribution. A distribution that can exceed 1h needs a `max`.
ValueType<DurationModel> duration_model();

/// "30%", 0.3, or 0 and 1: from 0 to 1.
ValueType<double> share();

/// true or false.
ValueType<bool> yes_or_no();

ValueType<std::string> choice(std::vector<std::string_view> words);

/// A text for which `is_valid` holds.
ValueType<std::string> text_that(const std::string& allowed, bool (*is_valid)(std::string_view text));

/// Not empty, no control characters, so at most one line.
ValueType<std::string> plain_text(std::string_view example);

/// A pattern of RE2, without placeholders.
ValueType<std::string> regular_expression();

/// As `plain_text`, with its place.
ValueType<Text> placed_text(std::string_view example);

/// 1 to 64 letters, digits, spaces, - and _: the name of a fault or a group. All visible characters
/// outside ASCII count as letters.
bool is_name(std::string_view text);

/// Where a selector stands: in a fault, in [[network.group]], in [cluster.groups].
enum class SelectorContext { senders, receivers, nodes, side, latencies, group };

/// The cluster that selectors are about, as far as it is known.
struct ClusterNames {
  std::optional<NodeId> nodes = {};
  Groups groups = {};
  std::map<std::string, bool, std::less<>> roles = {};  ///< whether each names the node whose role it is
};

/// From `min` to the number of nodes. `members` must outlive the type.
ValueType<std::int64_t> count_of_nodes(std::int64_t min, const ClusterNames& members, std::int64_t example);

/// Checks ids and counts against `members`, and knows its groups. `members` must outlive the type.
ValueType<Selector> selector(SelectorContext what, const ClusterNames& members);

/// A selector without groups, roles or a random choice.
ValueType<Selector> fixed_nodes();

/// [A, B], or pairs [[A, B], [C, D]]. Two arrays are two sides, unless each has two elements. `what` is
/// `latencies` or `side`. With `side`, no node is on both sides, and only the second side may be "*", all
/// others.
ValueType<std::vector<PartitionSides>> sides(SelectorContext what, const ClusterNames& members);

/// Rewrites [[0, 1], [2, 3]], which `sides` refuses, so that it means two pairs of sides.
void keep_as_pairs(Node& between);

/// What `parameter` may hold in the cluster of `members`, which must outlive the type.
ValueType<Value> value_of(const Parameter& parameter, const ClusterNames& members);

}  // namespace hearsay::scenario
