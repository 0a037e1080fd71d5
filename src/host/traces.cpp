#include "host/traces.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace hearsay::host {
namespace {

/// Appends `bytes` to `line`. A long line keeps both its ends, since a report may follow output that has no
/// newline.
void extend_line(std::string& line, std::string_view bytes) {
  constexpr std::size_t kOfEachEnd = 1'000;
  line += bytes;
  if (line.size() > 2 * kOfEachEnd) line.erase(kOfEachEnd, line.size() - 2 * kOfEachEnd);
}

/// Drops captured lines once there are very many, to limit memory. It keeps each line that may begin a report
/// such as a stack trace, and the lines of the same thread that follow it, up to `kOfTrace`.
void thin_out(Traces& traces) {
  constexpr std::size_t kFlood = 100'000;
  constexpr std::size_t kOfTrace = 2'000;
  if (traces.lines.size() < std::max(kFlood, traces.lines.capacity())) return;
  std::map<pid_t, std::size_t> since_heading;
  for (TraceLine& line : std::exchange(traces.lines, {})) {
    std::size_t& count = since_heading[line.thread];
    count = traces.begins(line.text) ? 0 : count + 1;
    if (count < kOfTrace) traces.lines.push_back(std::move(line));
  }
  traces.lines.reserve(2 * traces.lines.size());
}

}  // namespace

void Traces::add(pid_t thread, PendingOutput& printing, Nanos now, std::string_view bytes, bool is_relayed) {
  constexpr Nanos kBetweenLines = 100 * kNanosInMillisecond;
  while (!bytes.empty()) {
    const std::size_t end = bytes.find('\n');
    extend_line(printing.line, bytes.substr(0, end));
    if (end == std::string_view::npos) return;
    bytes.remove_prefix(end + 1);
    if (begins(printing.line)) printing.trace_until = now + kNanosInSecond, until = now + kBetweenLines;
    if (now < until && now < printing.trace_until) until = now + kBetweenLines;
    if (now < printing.trace_until) lines.push_back({thread, printing.line, is_relayed});
    printing.line.clear();
    thin_out(*this);
    if (enough > 0 && lines.size() >= enough) throw EnoughLines();
  }
}

}  // namespace hearsay::host
