#include "host/traces.hpp"

#include <algorithm>

namespace hearsay::host {

void Traces::add(pid_t thread, PendingOutput& printing, Nanos now, std::string_view bytes, bool is_relayed) {
  constexpr std::size_t kMaxOfLine = 1'000;
  constexpr std::size_t kMaxLines = 100'000;
  constexpr Nanos kBetweenLines = 100 * kNanosInMillisecond;
  while (!bytes.empty()) {
    const std::size_t end = bytes.find('\n');
    printing.line += bytes.substr(0, std::min(end, kMaxOfLine - printing.line.size()));
    if (end == std::string_view::npos) return;
    bytes.remove_prefix(end + 1);
    if (begins(printing.line)) printing.trace_until = now + kNanosInSecond, until = now + kBetweenLines;
    if (now < until && now < printing.trace_until) until = now + kBetweenLines;
    if (now < printing.trace_until && lines.size() < kMaxLines)
      lines.push_back({thread, printing.line, is_relayed});
    printing.line.clear();
    if (enough > 0 && lines.size() >= enough) throw EnoughLines();
  }
}

}  // namespace hearsay::host
