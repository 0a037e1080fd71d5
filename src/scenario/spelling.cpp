#include "scenario/spelling.hpp"

#include <cmath>
#include <cstdint>
#include <string>
#include <variant>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"

namespace hearsay::scenario {
namespace {

void trim(Node& node) {
  if (auto* text = std::get_if<Text>(&node.value)) text->text = std::string(trimmed(text->text));
}

/// Converts a string to a number or a boolean, and a large whole float such as 1e6 to an integer. 1.000 stays
/// a float, and so an error, because in many countries it means a thousand.
void unquote(Node& node) {
  constexpr double kMin = 1000;
  constexpr double kMaxExact = 1e15;
  if (const auto real = node.as<double>()) {
    if (*real >= kMin && *real <= kMaxExact && *real == std::floor(*real))
      node.value = static_cast<std::int64_t>(*real);
  } else if (const auto text = node.as<Text>()) {
    const std::string word = lower_case(text->text);
    if (const auto whole = parse_number<std::int64_t>(word))
      node.value = *whole;
    else if (const auto number = parse_number<double>(word))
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
