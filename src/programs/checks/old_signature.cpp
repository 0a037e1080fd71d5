#include "programs/checks/old_signature.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/text.hpp"
#include "programs/checks/signature.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::checks {

std::string old_signature_of(const measure::Finding& finding) {
  return stem_of(
      {.flaw = finding.flaw, .figure = finding.figure, .mark = finding.old_mark.value_or(finding.mark)});
}

std::string old_mark_of_line(std::string_view line) {
  constexpr std::size_t kMostRead = 1'000;
  constexpr std::size_t kMostKept = 120;
  static const scenario::Pattern folders(R"((?:/[^\s/"':]+)+/)");
  static const scenario::Pattern numbers(R"(0x[[:xdigit:]]+|\b[[:xdigit:]]{8,}(?:-[[:xdigit:]]{4,})*\b|\d+)");
  static const scenario::Pattern lists(R"(#(?:[-+.,:@/ ]*#)+)");
  static const scenario::Pattern blanks(R"([^\x21-\x7e]+)");
  static const scenario::Pattern stamp(
      R"(^(?:(?:\S*#\S*|[^\w\s]+|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|Mon|Tue|Wed|Thu|Fri|Sat|Sun) )+)");
  std::string text(line.substr(0, kMostRead));
  for (const auto& [pattern, by] : {std::pair(&folders, ""), {&numbers, "#"}, {&blanks, " "}, {&lists, "#"}})
    text = pattern->replaced(text, by);
  const std::string_view whole = trimmed(text);
  std::size_t begin = 0;
  for (const std::string_view words : stamp.all_in(whole)) begin = words.size();
  // A word with a number may also be the place of an assertion, such as "cluster.c:#".
  static const scenario::Pattern place(R"(\S*[A-Za-z]{3}\S*#)");
  for (const std::string_view first : place.all_in(whole.substr(0, begin)))
    begin = std::min(begin, static_cast<std::size_t>(first.data() - whole.data()));
  return std::string(trimmed(whole.substr(begin, kMostKept)));
}

std::string old_mark_of_crash(std::span<const std::string_view> lines) {
  static const std::array patterns = {
      scenario::Pattern(
          R"(is not true|Guru Meditation|[Aa]ssertion\b.*\S.*fail|[Aa]ssertion failed:|^panic: |^fatal error: |panicked at)"),
      scenario::Pattern(R"(^(?:\S.*)?\b\w*(?:Error|Exception)\b)")};
  for (const scenario::Pattern& pattern : patterns)
    for (const std::string_view line : lines)
      if (pattern.is_in(line)) return old_mark_of_line(line);
  static const scenario::Pattern giving_up(R"((?i)\b(?:fatal|unrecoverable)\b)");
  for (const std::string_view line : lines)
    if (const std::string_view own = line.substr(0, line.find('"')); giving_up.is_in(own))
      return old_mark_of_line(own);  // without the data that it quotes
  return "";
}

}  // namespace hearsay::checks
