#include "harness/colours.hpp"

#include <algorithm>
#include <optional>
#include <variant>

#include "scenario/groups.hpp"

namespace hearsay::harness {

std::string without_colours(std::string_view line) {
  constexpr std::string_view kBegin = "\x1b[";
  std::string plain;
  for (std::size_t at = line.find(kBegin); at != std::string_view::npos; at = line.find(kBegin)) {
    const std::size_t last = line.find_first_not_of("0123456789;:", at + kBegin.size());
    const bool is_colour = last != std::string_view::npos && line[last] == 'm';
    plain += line.substr(0, is_colour ? at : at + 1);
    line.remove_prefix((is_colour ? last : at) + 1);
  }
  return plain.append(line);
}

ColourNeeds::ColourNeeds(const scenario::ProgramConfig& programs) {
  for (const auto& [key, value] : programs.checks.parameters)
    if (const auto* text = std::get_if<std::string>(&value);
        text != nullptr && scenario::Pattern(*text).mistake().empty())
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

bool ColourNeeds::needs(std::string_view coloured, std::string_view plain) const {
  return std::ranges::any_of(patterns_, [&](const scenario::Pattern& pattern) {
    return pattern.is_in(coloured) && !pattern.is_in(plain);
  });
}

}  // namespace hearsay::harness
