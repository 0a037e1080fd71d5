#include "faults/message_buffer.hpp"

namespace hearsay::faults {

MessageBuffer::Number MessageBuffer::hold(MessageBatch& batch, std::size_t i, Tick until) {
  batch.mark(i, kHeldBack);
  pending_holds_.push_back({i, ++last_, until});
  return last_;
}

void MessageBuffer::keep(const MessageBatch& filtered) {
  for (const auto& [i, number, until] : pending_holds_) {
    if (filtered.dropped_by()[i] != kNoFault) continue;
    waiting_.emplace(number, BufferedMessage{.what = filtered.content(),
                                             .version = filtered.version(),
                                             .round = filtered.round(),
                                             .copy = filtered.copy(),
                                             .from = filtered.from()[i],
                                             .incarnation = filtered.incarnation()[i],
                                             .to = filtered.to()[i],
                                             .delay = filtered.delay()[i],
                                             .marks = filtered.marks(i),
                                             .garbled_by = filtered.corrupted_by(i),
                                             .error_status = filtered.error_status(i)});
    timeouts_.emplace(until, number);
  }
  pending_holds_.clear();
}

void MessageBuffer::pass(Tick now) {
  for (; !timeouts_.empty() && timeouts_.top().first <= now; timeouts_.pop())
    release(timeouts_.top().second, now);
}

bool MessageBuffer::depart(MessageBatch& into) {
  while (departed_ < released_.size()) {
    const auto [number, at] = released_[departed_++];
    const auto found = waiting_.find(number);
    if (found == waiting_.end()) continue;
    const BufferedMessage held = found->second;
    waiting_.erase(found);
    pop_released_timeouts();
    into.start(held.what, held.version, held.round, 1, held.from, held.incarnation, at);
    into.set_copy(held.copy);
    into.to()[0] = held.to;
    into.delay()[0] = held.delay;
    if (held.garbled_by != kNoFault) into.corrupt(0, held.garbled_by);
    if (held.error_status != 0) into.set_error_status(0, held.error_status);
    if (const auto marks = static_cast<MessageMarks>(held.marks & ~kHeldBack)) into.mark(0, marks);
    return true;
  }
  released_.clear();
  departed_ = 0;
  return false;
}

void MessageBuffer::pop_released_timeouts() {
  while (!timeouts_.empty() && !waiting_.contains(timeouts_.top().second)) timeouts_.pop();
}

}  // namespace hearsay::faults
