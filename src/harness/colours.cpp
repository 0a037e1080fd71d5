#include "harness/colours.hpp"

#include <algorithm>
#include <optional>
#include <variant>

#include "scenario/groups.hpp"

namespace hearsay::harness {

std::string without_colours(std::string_view line) {
  // The three forms of ECMA-48: a control sequence, a command such as a link, and any other escape sequence.
  static const scenario::Pattern code(
      R"(\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\)|[ -/]*[0-Z\\^-~]))");
  return code.replaced(line, "");
}

ColourPatterns::ColourPatterns(const scenario::ProgramConfig& programs) {
  for (const auto& [key, value] : programs.checks.parameters)
    if (const auto* text = std::get_if<std::string>(&value);
        text != nullptr && !scenario::Pattern(*text).syntax_error())
      patterns_.emplace_back(*text);
  const auto add = [this](const scenario::RequestSpec& request) {
    if (request.form != scenario::RequestSpec::Form::log &&
        request.form != scenario::RequestSpec::Form::input)
      return;
    for (const std::string& text : {request.list.empty() ? request.match : request.list, request.gone})
      if (!text.empty()) patterns_.emplace_back(text);
  };
  for (const scenario::Server* server : scenario::servers_in(programs)) {
    for (const auto& [key, ask] : scenario::kSingleRequests)
      if (const std::optional<scenario::RequestSpec>& own = server->*ask) add(*own);
    for (const auto& [name, ask] : server->actions) add(ask);
  }
}

bool ColourPatterns::needs(std::string_view coloured, std::string_view plain) const {
  return std::ranges::any_of(patterns_, [&](const scenario::Pattern& pattern) {
    return pattern.is_in(coloured) && !pattern.is_in(plain);
  });
}

}  // namespace hearsay::harness
