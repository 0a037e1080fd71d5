#pragma once

// The types of the values that scenario keys may hold. A `ValueType` pairs a parser with a description of the
// allowed values, for errors and documentation. Most functions here return such a type.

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

/// The error from parsing a value.
struct BadValue {
  std::string why = {};  ///< The message, which follows a prefix such as `"fanout" in [gossip] `.
  std::vector<InputProblem> inside = {};  ///< Errors within a table value, which have their own locations.
};

template <typename T>
using ParsedValue = std::expected<T, BadValue>;

inline std::unexpected<BadValue> bad_value(std::string why) {
  return std::unexpected(BadValue{std::move(why)});
}

template <typename T>
struct ValueType {
  std::string allowed;  ///< A description such as "a whole number of at least 1, such as 3".
  std::function<ParsedValue<T>(const Node&)> read;
  std::vector<std::string_view> words = {};  ///< For an enumeration, its choices. Otherwise empty.
};

/// The descriptive part of a `ValueType`, without its parser.
struct AllowedValues {
  std::string text;
  std::vector<std::string_view> words = {};
};

inline constexpr std::int64_t kHighestPort = 65'535;

/// Returns the message "must be ALLOWED, not VALUE" for `node`.
std::string mismatch(std::string_view allowed, const Node& node);

/// Returns a type that parses as `type` does, and then applies `convert`.
template <typename To, typename From, typename Convert>
ValueType<To> converted(ValueType<From> type, Convert convert) {
  return {type.allowed,
          [read = std::move(type.read), convert](const Node& node) -> ParsedValue<To> {
            return read(node).transform(convert);
          },
          type.words};
}

/// Parses each element of `list`. Returns the error of the first invalid element.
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

/// An integer from `min` to `max`.
ValueType<std::int64_t> whole_number(std::int64_t min, std::int64_t max, std::int64_t example);

/// A duration from `min` to `kLongest`.
ValueType<Duration> duration(Duration min, std::string_view example);
ValueType<Duration> signed_duration();

/// A list of times within a run. The result is sorted.
ValueType<std::vector<Tick>> times();

/// A constant duration, or a uniform range such as "0s..30s".
ValueType<DurationModel> duration_range();

/// A constant duration, a range or a distribution. A distribution that can exceed 1h needs a `max`.
ValueType<DurationModel> duration_model();

/// A fraction from 0 to 1, such as "30%" or 0.3.
ValueType<double> share();

/// A boolean.
ValueType<bool> yes_or_no();

ValueType<std::string> choice(std::vector<std::string_view> words);

/// A string that satisfies `is_valid`.
ValueType<std::string> text_that(const std::string& allowed, bool (*is_valid)(std::string_view text));

/// A non-empty string without control characters, and so of one line.
ValueType<std::string> plain_text(std::string_view example);

/// An RE2 pattern. Placeholders are rejected.
ValueType<std::string> regular_expression();

/// Like `plain_text`, but the result keeps its location.
ValueType<Text> placed_text(std::string_view example);

/// Whether `text` is a valid name for a fault or a group: 1 to 64 letters, digits, spaces, - and _. All
/// visible non-ASCII characters count as letters.
bool is_name(std::string_view text);

/// Where a node selector (a value such as "*", 3 or { count = 2 }) is used, which determines the forms that
/// it allows. The first four are for keys of a fault, `latencies` is for [[network.group]], and `group` is
/// for [cluster.groups].
enum class SelectorContext { senders, receivers, nodes, side, latencies, group };

/// What selectors are validated against, as far as it is known: the node count, the named sets of nodes, and
/// the roles such as "primary".
struct ClusterNames {
  std::optional<NodeId> nodes = {};
  Groups groups = {};
  /// For each role, whether its pattern captures a related node, such as a replica's primary. Only then may a
  /// selector have `of`, as in { role = "replica", of = 2 }.
  std::map<std::string, bool, std::less<>> roles = {};
};

/// An integer from `min` to the number of nodes. `members` must outlive the type.
ValueType<std::int64_t> count_of_nodes(std::int64_t min, const ClusterNames& members, std::int64_t example);

/// A node selector, whose ids, counts and group names are validated against `members`. `members` must outlive
/// the type.
ValueType<Selector> selector(SelectorContext what, const ClusterNames& members);

/// A selector that lists its nodes directly: it has no group names, no role and no random choice.
ValueType<Selector> fixed_nodes();

/// The type of the key `between`: two selectors [A, B], the *sides* of a partition or of a latency, or
/// several pairs [[A, B], [C, D]]. Two arrays are read as two sides, unless each has two elements. `what` is
/// `latencies` or `side`. With `side`, the sides must not overlap, and only the second may be "*", which
/// means all other nodes.
ValueType<std::vector<PartitionSides>> sides(SelectorContext what, const ClusterNames& members);

/// Rewrites the ambiguous [[0, 1], [2, 3]], which `sides` rejects, to [[[0], [1]], [[2], [3]]], which means
/// two pairs of sides.
void keep_as_pairs(Node& between);

/// Returns the value type for `parameter`. `members` must outlive the type.
ValueType<Value> value_of(const Parameter& parameter, const ClusterNames& members);

}  // namespace hearsay::scenario
