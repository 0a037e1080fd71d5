#include "history/quotes.hpp"

#include <algorithm>
#include <string_view>

#include "base/text.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::history {

void QuotedLines::add(const LogLine& line) {
  constexpr std::size_t kKeptOfLine = 256;  // more than a finding shows
  static const scenario::Pattern trouble(
      "(?i)err(or)?\\b|fail|warn|exception|panic|fatal|time(d "
      ")?out|refus|reject|drop|discard|ignor|skip|lost|"
      "invalid|unknown|cannot|can't|could not|giv\\w+ up|\\bfull\\b|too (many|large|long|old)");
  const std::string_view text = line.text.substr(0, kKeptOfLine);
  if (line.is_about_reads || continues_log_line(text) || !trouble.is_in(text)) return;
  std::vector<Line>& all = lines_[line.node];
  if (!all.empty() && all.back().at == line.at) all.pop_back();
  all.push_back({line.at, std::string(text)});
}

std::string QuotedLines::line(NodeId node, Tick from, Tick to) const {
  const std::vector<Line>& all = lines_[node];
  const auto end = std::ranges::upper_bound(all, to, {}, &Line::at);
  return end == all.begin() || std::prev(end)->at < from ? "" : std::prev(end)->text;
}

}  // namespace hearsay::history
