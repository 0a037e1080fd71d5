#include "history/quotes.hpp"

#include <algorithm>
#include <cctype>

namespace hearsay::history {

void Quotes::add(const LogLine& line) {
  constexpr std::size_t kKeptOfLine = 256;  // more than a finding shows
  std::vector<Moment>& all = moments_[line.node];
  if (all.empty() || all.back().at != line.at || all.back().is_about_reads != line.is_about_reads)
    all.push_back({line.at, line.is_about_reads});
  const bool has_words =
      std::ranges::any_of(line.text, [](unsigned char letter) { return std::isalpha(letter); });
  if (has_words && line.text.find_first_not_of(" \t\r") == 0)
    all.back().line = line.text.substr(0, kKeptOfLine);
}

std::string Quotes::line(NodeId node, Tick from, Tick to) const {
  const std::vector<Moment>& all = moments_[node];
  const auto first = std::ranges::lower_bound(all, from, {}, &Moment::at);
  const auto end = std::ranges::upper_bound(all, to, {}, &Moment::at);
  if (first >= end) return "";
  auto last = std::prev(end);
  while (last != first && last->is_about_reads) --last;
  return last->line;
}

}  // namespace hearsay::history
