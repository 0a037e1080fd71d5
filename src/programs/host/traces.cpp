#include "programs/host/traces.hpp"

#include <algorithm>

namespace hearsay::host {

void Traces::add(pid_t thread, Printing& printing, Nanos now, std::string_view bytes, bool is_relayed) {
  constexpr std::size_t kMostOfLine = 1'000;
  constexpr std::size_t kMostLines = 100'000;
  while (!bytes.empty()) {
    const std::size_t end = bytes.find('\n');
    printing.line += bytes.substr(0, std::min(end, kMostOfLine - printing.line.size()));
    if (end == std::string_view::npos) return;
    bytes.remove_prefix(end + 1);
    if (begins(printing.line)) until = printing.trace_until = now + kNanosInSecond;
    if (now < printing.trace_until && lines.size() < kMostLines)
      lines.push_back({thread, printing.line, is_relayed});
    printing.line.clear();
  }
}

}  // namespace hearsay::host
