#include "checks/signature.hpp"

#include <algorithm>
#include <array>

#include "base/text.hpp"
#include "checks/kinds.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::checks {
namespace {

/// Puts `by` in the place of each match.
std::string with_replaced(std::string_view text, const scenario::Pattern& pattern, std::string_view by) {
  std::string result;
  const char* done = text.data();
  for (const std::string_view match : pattern.all_in(text)) {
    result.append(done, match.data()).append(by);
    done = match.data() + match.size();
  }
  return result.append(done, text.data() + text.size());
}

}  // namespace

std::string signature_of(const measure::Finding& finding) {
  const Figure* const figure = figure_named(finding.figure);
  const std::string kind = figure != nullptr && figure->is_loss ? kLostVersion : finding.flaw.kind;
  return finding.mark.empty() ? kind : kind + ": " + finding.mark;
}

std::string masked(std::string_view line) {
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
    text = with_replaced(text, *pattern, by);
  const std::string_view whole = trimmed(text);
  std::size_t begin = 0;
  for (const std::string_view words : stamp.all_in(whole)) begin = words.size();
  // A word with a number may also be the place of an assertion, such as "cluster.c:#".
  static const scenario::Pattern place(R"(\S*[A-Za-z]{3}\S*#)");
  for (const std::string_view first : place.all_in(whole.substr(0, begin)))
    begin = std::min(begin, static_cast<std::size_t>(first.data() - whole.data()));
  return std::string(trimmed(whole.substr(begin, kMostKept)));
}

std::string_view phrase_of(std::string_view line) {
  constexpr std::size_t kLeast = 4;
  constexpr std::size_t kMost = 60;
  constexpr std::size_t kMostRead = 300;
  const auto is_plain = [](char letter) {
    return letter == ' ' || (letter >= 'a' && letter <= 'z') || (letter >= 'A' && letter <= 'Z');
  };
  line = line.substr(0, kMostRead);
  std::string_view longest;
  for (std::size_t begin = 0, end = 0; begin < line.size(); begin = end + 1) {
    for (end = begin; end < line.size() && is_plain(line[end]);) ++end;
    std::string_view words = line.substr(begin, end - begin);
    if (end < line.size() && line[end] >= '0' && line[end] <= '9')
      words = words.substr(0, words.rfind(' ') + 1);  // an id begins
    if (trimmed(words).size() > longest.size()) longest = trimmed(words);
  }
  return longest.size() < kLeast ? "" : longest.substr(0, kMost);
}

std::string reason_of_crash(std::span<const std::string> lines) {
  static const std::array patterns = {
      scenario::Pattern(
          R"(is not true|Guru Meditation|[Aa]ssertion\b.*\S.*fail|[Aa]ssertion failed:|^panic: |^fatal error: |panicked at)"),
      scenario::Pattern(R"(^(?:\S.*)?\b\w*(?:Error|Exception)\b)")};
  for (const scenario::Pattern& pattern : patterns)
    for (const std::string& line : lines)
      if (pattern.is_in(line)) return masked(line);
  static const scenario::Pattern giving_up(R"((?i)\b(?:fatal|unrecoverable)\b)");
  for (const std::string& line : lines)
    if (const std::string_view own = std::string_view(line).substr(0, line.find('"')); giving_up.is_in(own))
      return masked(own);  // without the data that it quotes
  return "";
}

}  // namespace hearsay::checks
