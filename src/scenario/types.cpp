#include "scenario/types.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "base/check.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "scenario/deployment_reader.hpp"
#include "scenario/pattern.hpp"
#include "scenario/placeholders.hpp"
#include "scenario/words.hpp"

namespace hearsay::scenario {
namespace {

constexpr std::size_t kMaxName = 64;

/// Returns a type whose only error is the `mismatch` message. `parse` returns the value of a node, or
/// nothing.
template <typename T, typename Parse>
ValueType<T> type_of(const std::string& allowed, Parse parse) {
  return {allowed, [allowed, parse](const Node& node) -> ParsedValue<T> {
            if (std::optional<T> value = parse(node)) return *std::move(value);
            return bad_value(mismatch(allowed, node));
          }};
}

/// Returns the number in `node`. A string is converted with `parse`.
template <typename Parse>
std::optional<double> number_or(const Node& node, Parse parse) {
  if (const auto whole = node.as<std::int64_t>()) return static_cast<double>(*whole);
  if (const auto number = node.as<double>()) return *number;
  if (const auto text = node.as<Text>()) return parse(text->text);
  return {};
}

std::optional<double> no_text(std::string_view) { return {}; }

/// The type for a number from `min` to `max`. A string is converted with `parse`.
template <typename Parse>
ValueType<double> number_within(const std::string& allowed, double min, double max, Parse parse) {
  return type_of<double>(allowed, [=](const Node& node) {
    const std::optional<double> value = number_or(node, parse);
    return value && *value >= min && *value <= max ? value : std::nullopt;
  });
}

ValueType<double> number() {
  constexpr double kMax = 1e9;
  return number_within("a number from 1 to 1000000000, such as 2.5", 1, kMax, no_text);
}

ValueType<double> factor() {
  constexpr double kMax = 100;
  return number_within("a factor from 0.01 to 100, such as 1.5", 1 / kMax, kMax, no_text);
}

/// The type for a rate such as "2/s", or a plain number per second. A unit of bandwidth gets a specific
/// error.
ValueType<double> rate() {
  constexpr double kMax = 1e9;
  constexpr double kMin = 0.001 / 3600;
  ValueType<double> type = number_within(
      "a rate from 0.001/h to 1000000000/s, such as \"2/s\", \"30/m\", \"5/h\" or 2, a number per second",
      kMin, kMax, parse_rate);
  type.read = [read = type.read](const Node& node) -> ParsedValue<double> {
    if (!node.text().ends_with("bps") && !node.text().ends_with("bit")) return read(node);
    return bad_value(
        R"(has a unit of bandwidth; give a throttle its bytes per second, as in bytes = "125000/s")");
  };
  return type;
}

/// Wraps `type` so that it returns a `Value` with the alternative `As`.
template <typename As, typename T>
ValueType<Value> as_value(ValueType<T> type) {
  return converted<Value>(std::move(type),
                          [](T value) { return Value(std::in_place_type<As>, std::move(value)); });
}

/// Returns the sample value for errors about `parameter`: its default, but at least 3.
std::int64_t example_of(const Parameter& parameter) {
  std::int64_t fallback = 0;
  const std::string_view text = parameter.fallback;
  std::from_chars(text.data(), text.data() + text.size(), fallback);
  return std::max<std::int64_t>(fallback, 3);
}

ValueType<std::int64_t> count(const Parameter& parameter, const ClusterNames& members) {
  const auto [min, max] = parameter.limits();
  const std::int64_t example = example_of(parameter);
  return max == kAllNodes ? count_of_nodes(min, members, example) : whole_number(min, max, example);
}

/// The type for a whole number, or for a range of them such as "1..100".
ValueType<Range> count_range(Range limits) {
  const std::string allowed = fmt::format(
      "a whole number from {} to {}, such as 20, or a range, such as \"1..100\"", limits.min, limits.max);
  return type_of<Range>(allowed, [limits](const Node& node) -> std::optional<Range> {
    std::optional<std::int64_t> min;
    std::optional<std::int64_t> max;
    if (const auto number = node.as<std::int64_t>()) min = max = *number;
    if (const std::string_view text = node.text(); text.contains("..")) {
      min = parse_number<std::int64_t>(trimmed(text.substr(0, text.find(".."))));
      max = parse_number<std::int64_t>(trimmed(text.substr(text.find("..") + 2)));
    }
    if (!min || !max || *min < limits.min || *min > *max || *max > limits.max) return {};
    return Range{*min, *max};
  });
}

ValueType<Duration> span(const Parameter& parameter) {
  const bool has_default = parse_duration(parameter.fallback).has_value();
  return duration(parameter.limits().min, has_default ? parameter.fallback : "100ms");
}

bool has_control_characters(std::string_view text) {
  return std::any_of(text.begin(), text.end(), [](char letter) {
    const auto byte = static_cast<unsigned char>(letter);
    return byte < 0x20 || byte == 0x7F;
  });
}

/// Returns the likely cause of an invalid value, to append to its error. Empty if none is recognized.
std::string_view cause_in(const Node& node) {
  const std::string_view text = node.text();
  if (has_curly_quotes(text)) return "; remove the curly quotes";
  const std::size_t end = text.find_first_not_of("0123456789");
  const bool has_comma = end > 0 && end < text.size() && text[end] == ',';
  return has_comma ? "; a number has no comma, and its fraction follows a point" : "";
}

}  // namespace

bool is_name(std::string_view text) {
  constexpr std::string_view kAscii = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789 -_";
  std::size_t length = 0;
  for (; !text.empty(); ++length) {
    const std::optional<Character> next = first_character(text);
    if (!next || is_control(next->code)) return false;
    if (next->bytes == 1 && !kAscii.contains(text[0])) return false;
    text.remove_prefix(next->bytes);
  }
  return length > 0 && length <= kMaxName;
}

std::string mismatch(std::string_view allowed, const Node& node) {
  return fmt::format("must be {}, not {}{}", allowed, describe(node), cause_in(node));
}

ValueType<std::int64_t> whole_number(std::int64_t min, std::int64_t max, std::int64_t example) {
  const std::string bounds =
      max == kNoBound ? fmt::format("of at least {}", min) : fmt::format("from {} to {}", min, max);
  return type_of<std::int64_t>(fmt::format("a whole number {}, such as {}", bounds, example),
                               [min, max](const Node& node) -> std::optional<std::int64_t> {
                                 const auto value = node.as<std::int64_t>();
                                 if (value == nullptr || *value < min || *value > max) return {};
                                 return *value;
                               });
}

ValueType<std::int64_t> count_of_nodes(std::int64_t min, const ClusterNames& members, std::int64_t example) {
  ValueType<std::int64_t> number = whole_number(min, kMaxNodes, example);
  return {number.allowed,
          [&members, read = std::move(number.read)](const Node& node) -> ParsedValue<std::int64_t> {
            ParsedValue<std::int64_t> reading = read(node);
            if (!reading || !members.nodes || *reading <= *members.nodes) return reading;
            const std::string max = fmt::format("at most {}, the number of nodes", *members.nodes);
            return bad_value(mismatch(max, node));
          }};
}

ValueType<double> share() {
  return number_within("a fraction from 0 to 1, such as \"30%\" or 0.3", 0, 1, parse_share);
}

ValueType<bool> yes_or_no() {
  return type_of<bool>("true or false", [](const Node& node) -> std::optional<bool> {
    const auto value = node.as<bool>();
    return value != nullptr ? std::optional(*value) : std::nullopt;
  });
}

ValueType<std::string> choice(std::vector<std::string_view> words) {
  const std::string allowed = listed(words, "or");
  return {allowed,
          [allowed, words](const Node& node) -> ParsedValue<std::string> {
            const auto text = node.as<Text>();
            if (text == nullptr) return bad_value(mismatch(allowed, node));
            if (std::ranges::contains(words, text->text)) return text->text;
            const std::string_view meant = intended_word(text->text, words);
            return bad_value(mismatch(allowed, node) + (meant.empty() ? "" : hint_for(text->text, words)));
          },
          std::move(words)};
}

ValueType<Text> placed_text(std::string_view example) {
  return type_of<Text>(fmt::format("a one-line string, such as {}", quote(example)),
                       [](const Node& node) -> std::optional<Text> {
                         if (node.text().empty() || has_control_characters(node.text())) return {};
                         return std::get<Text>(node.value);
                       });
}

ValueType<std::string> plain_text(std::string_view example) {
  return converted<std::string>(placed_text(example), [](Text placed) { return std::move(placed.text); });
}

ValueType<std::string> text_that(const std::string& allowed, bool (*is_valid)(std::string_view text)) {
  return type_of<std::string>(allowed, [is_valid](const Node& node) {
    const auto text = node.as<Text>();
    return text != nullptr && is_valid(text->text) ? std::optional(text->text) : std::nullopt;
  });
}

ValueType<std::string> regular_expression() {
  const std::string allowed = R"(a regular expression, such as 'got v(\d+)')";
  return {
      allowed, [allowed](const Node& node) -> ParsedValue<std::string> {
        const std::string& text = node.text();
        if (text.empty()) return bad_value(mismatch(allowed, node));
        if (const std::optional<std::string> syntax_error = Pattern(text).syntax_error())
          return bad_value("is no regular expression of RE2: " + shortened(*syntax_error));
        for (const std::string_view word : words_in_braces(text, false))
          if (std::ranges::contains(placeholders_of_servers(), word))
            return bad_value(fmt::format(
                R"(cannot have the placeholder {{{}}}; write a group in its place, such as (\d+) or (\S+))",
                word));
        return text;
      }};
}

ValueType<Value> value_of(const Parameter& parameter, const ClusterNames& members) {
  switch (parameter.type) {
    case ParameterType::share:
      return as_value<double>(share());
    case ParameterType::duration:
      return as_value<Duration>(span(parameter));
    case ParameterType::duration_range:
      return as_value<DurationModel>(duration_model());
    case ParameterType::step:
      return as_value<Duration>(signed_duration());
    case ParameterType::name:
      return as_value<std::string>(plain_text("failover"));
    case ParameterType::domains:
      return as_value<std::vector<std::string>>(one_or_more(domain_name()));
    case ParameterType::count:
      return as_value<std::uint64_t>(count(parameter, members));
    case ParameterType::count_range:
      return as_value<Range>(count_range(parameter.limits()));
    case ParameterType::glob:
      return as_value<std::string>(plain_text("*.wal"));
    case ParameterType::number:
      return as_value<double>(number());
    case ParameterType::rate:
      return as_value<double>(rate());
    case ParameterType::factor:
      return as_value<double>(factor());
    case ParameterType::nodes:
      return as_value<Selector>(selector(SelectorContext::nodes, members));
    case ParameterType::sides:
      return as_value<std::vector<PartitionSides>>(sides(SelectorContext::side, members));
    case ParameterType::choice:
      return as_value<std::string>(choice(parameter.choices));
    case ParameterType::command:
      return as_value<std::string>(plain_text("./my-node"));
    case ParameterType::pattern:
      return as_value<std::string>(regular_expression());
  }
  HEARSAY_CHECK(false, "a parameter of an unknown type");
}

}  // namespace hearsay::scenario
