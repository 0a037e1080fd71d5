#include "scenario/spelling.hpp"

#include <charconv>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "base/text.hpp"
#include "base/unicode.hpp"

namespace hearsay::scenario {
namespace {

template <typename Number>
std::optional<Number> number_in(std::string_view text) {
  Number number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc{} && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

void trim(Node& node) {
  if (auto* text = std::get_if<Text>(&node.value)) text->text = std::string(trimmed(text->text));
}

/// 1e6 becomes a whole number, but 1.000 does not: in many countries that is a thousand.
void unquote(Node& node) {
  constexpr double kLeast = 1000;
  constexpr double kMostExact = 1e15;
  if (const auto* real = node.as<double>()) {
    if (*real >= kLeast && *real <= kMostExact && *real == std::floor(*real))
      node.value = static_cast<std::int64_t>(*real);
  } else if (const auto* text = node.as<Text>()) {
    const std::string word = lower_case(text->text);
    if (const auto whole = number_in<std::int64_t>(word))
      node.value = *whole;
    else if (const auto number = number_in<double>(word))
      node.value = *number;
    else if (word == "true" || word == "false")
      node.value = word == "true";
  }
}

void to_lower_case(Node& node) {
  if (auto* text = std::get_if<Text>(&node.value)) text->text = lower_case(text->text);
}

void respell(Node& node, void (*change)(Node&)) {
  if (auto* array = std::get_if<Array>(&node.value))
    for (Node& element : *array) respell(element, change);
  if (auto* table = std::get_if<Table>(&node.value))
    for (Member& member : table->members) respell(member.node, change);
  change(node);
}

}  // namespace

std::vector<Node> other_spellings(const Node& node) {
  std::vector<Node> spellings;
  Node changed = node;
  for (const auto change : {trim, unquote, to_lower_case}) {
    respell(changed, change);
    spellings.push_back(changed);
  }
  return spellings;
}

}  // namespace hearsay::scenario
