#include "history/last_lines.hpp"

#include <algorithm>
#include <utility>

namespace hearsay::history {

/// Times begin anew when the cluster has formed, so a line may also be older than those before it.
void LastLines::add(Tick at, std::string_view text) {
  constexpr std::size_t kMaxBytes = 300;
  if (!last_.empty() && (at - last_.back().at >= pause_ || burst_ == kMax)) burst_ = 0;
  for (std::deque<Line>* lines : {&first_, &last_})
    while (!lines->empty() && (lines->front().at <= at - kSecond || lines->front().at > at))
      lines->pop_front();
  last_.push_back({at, std::string(text.substr(0, kMaxBytes))});
  if (last_.size() > kMax) {
    if (first_.size() < kMax) first_.push_back(std::move(last_.front()));
    last_.pop_front();
  }
  burst_ = std::min(burst_ + 1, last_.size());
}

std::vector<std::string_view> LastLines::before(Tick now) const {
  std::vector<std::string_view> all;
  for (const std::deque<Line>* lines : {&first_, &last_})
    for (const Line& line : *lines)
      if (now - line.at < kSecond) all.emplace_back(line.text);
  return all;
}

std::vector<std::string_view> LastLines::last_burst(Tick now) const {
  std::vector<std::string_view> all;
  if (!last_.empty() && now - last_.back().at < kSecond)
    for (std::size_t i = last_.size() - burst_; i < last_.size(); ++i) all.emplace_back(last_[i].text);
  return all;
}

}  // namespace hearsay::history
