#include "metrics/message_outline.hpp"

#include <algorithm>
#include <cstdlib>

namespace hearsay::metrics {

bool MessageOutline::matches(const MessageOutline& other) const {
  const auto are_close = [](const Message& one, const Message& another) {
    return std::abs(one.first - another.first) <= 2 * kMillisecond &&
           std::abs(one.second - another.second) <= 8;
  };
  return shape == other.shape && std::ranges::equal(messages, other.messages, are_close);
}

void OutlineRecorder::add(NodeId from, NodeId to, std::size_t bytes, FaultId dropped_by, Tick at) {
  std::vector<MessageOutline::Message>& messages = by_link_[{from, to}];
  shape_.add(std::uint64_t{from} << 32 | to, std::uint64_t{dropped_by} << 32 | messages.size());
  messages.emplace_back(at, static_cast<std::int64_t>(bytes));
}

MessageOutline OutlineRecorder::outline() const {
  MessageOutline all = {shape_, {}};
  for (const auto& [link, messages] : by_link_) all.messages.append_range(messages);
  return all;
}

}  // namespace hearsay::metrics
