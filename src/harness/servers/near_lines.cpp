#include "harness/servers/near_lines.hpp"

#include <algorithm>
#include <cctype>
#include <set>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "harness/log.hpp"

namespace hearsay::harness {
namespace {

/// Returns the lower-case trigrams of the literal text in a regular expression. The parsing is rough (only
/// escapes and operators are recognized), which is enough for a hint.
std::set<std::string> triples_in(std::string_view pattern) {
  std::set<std::string> triples;
  std::string run;
  bool is_escaped = false;
  for (const char letter : lower_case(pattern)) {
    const bool is_class = is_escaped && std::isalpha(static_cast<unsigned char>(letter)) != 0;
    const bool is_operator = !is_escaped && std::string_view("()[]{}|*+?.^$").contains(letter);
    is_escaped = !is_escaped && letter == '\\';
    if (is_class || is_operator)
      run.clear();
    else if (!is_escaped)
      run += letter;
    if (run.size() >= 3) triples.insert(run.substr(run.size() - 3));
  }
  return triples;
}

/// Removes the digits from a line, so that lines that differ only in their numbers count as duplicates.
std::string without_digits(std::string line) {
  std::erase_if(line, [](unsigned char letter) { return std::isdigit(letter) != 0; });
  return line;
}

}  // namespace

void NearLines::add(std::string_view line) {
  constexpr std::size_t kKeptOfLine = 400;
  if (trimmed(line).empty()) return;
  if (first_.size() < kKept) {
    first_.emplace_back(line.substr(0, kKeptOfLine));
    return;
  }
  if (last_.size() == kKept) last_.pop_front();
  last_.emplace_back(line.substr(0, kKeptOfLine));
}

NearLines::Scored NearLines::ranked(std::string_view pattern) const {
  const std::set<std::string> triples = triples_in(pattern);
  Scored scored;  // Newest first, so that the stable sort prefers recent lines.
  const auto score = [&](const std::string& line) {
    const std::string small = lower_case(line);
    const auto is_in_line = [&](const std::string& triple) { return small.contains(triple); };
    scored.emplace_back(std::ranges::count_if(triples, is_in_line), &line);
  };
  std::for_each(last_.rbegin(), last_.rend(), score);
  std::for_each(first_.rbegin(), first_.rend(), score);
  std::ranges::stable_sort(scored, [](const auto& a, const auto& b) { return a.first > b.first; });
  return scored;
}

std::string NearLines::best_for(std::string_view pattern) const {
  const Scored scored = ranked(pattern);
  return scored.empty() || scored.front().first == 0 ? "" : *scored.front().second;
}

std::string NearLines::closest_to(std::string_view pattern) const {
  constexpr std::size_t kShown = 3;
  if (empty()) return "";
  const Scored scored = ranked(pattern);
  const std::ptrdiff_t best = scored.front().first;
  std::string text = best > 0 ? "; these lines came closest:" : "; the last lines were:";
  std::set<std::string> shown;
  for (const auto& [shared, line] : scored)
    if (shown.size() < kShown && 2 * shared >= best && shown.insert(without_digits(*line)).second)
      text += quoted_line(*line);
  return text;
}

}  // namespace hearsay::harness
