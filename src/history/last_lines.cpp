#include "history/last_lines.hpp"

#include <utility>

namespace hearsay::history {

/// Also drops the stored lines whose time is later than `at`. They exist because times restart at 0 when the
/// load begins.
void LastLines::add(Tick at, std::string_view text) {
  constexpr std::size_t kMaxBytes = 300;
  for (std::deque<Line>* lines : {&first_, &last_})
    while (!lines->empty() && (lines->front().at <= at - kSecond || lines->front().at > at))
      lines->pop_front();
  last_.push_back({at, std::string(text.substr(0, kMaxBytes))});
  if (last_.size() > kMax) {
    if (first_.size() < kMax) first_.push_back(std::move(last_.front()));
    last_.pop_front();
  }
}

std::vector<std::string_view> LastLines::before(Tick now) const {
  std::vector<std::string_view> all;
  for (const std::deque<Line>* lines : {&first_, &last_})
    for (const Line& line : *lines)
      if (now - line.at < kSecond) all.emplace_back(line.text);
  return all;
}

}  // namespace hearsay::history
