#include "faults/holds.hpp"

namespace hearsay::faults {

HeldMessages::Number HeldMessages::hold(MessageBatch& batch, std::size_t i, Tick until) {
  batch.mark(i, kHeldBack);
  judged_.push_back({i, ++last_, until});
  return last_;
}

void HeldMessages::keep(const MessageBatch& judged) {
  for (const auto& [i, number, until] : judged_) {
    if (judged.dropped_by()[i] != kNoFault) continue;
    waiting_.emplace(number, Held{.what = judged.content(),
                                  .version = judged.version(),
                                  .round = judged.round(),
                                  .copy = judged.copy(),
                                  .from = judged.from()[i],
                                  .incarnation = judged.incarnation()[i],
                                  .to = judged.to()[i],
                                  .delay = judged.delay()[i],
                                  .marks = judged.marks(i),
                                  .garbled_by = judged.corrupted_by(i)});
    untils_.emplace(until, number);
  }
  judged_.clear();
}

void HeldMessages::pass(Tick now) {
  for (; !untils_.empty() && untils_.top().first <= now; untils_.pop()) let_go(untils_.top().second, now);
}

bool HeldMessages::depart(MessageBatch& into) {
  while (departed_ < released_.size()) {
    const auto [number, at] = released_[departed_++];
    const auto found = waiting_.find(number);
    if (found == waiting_.end()) continue;
    const Held held = found->second;
    waiting_.erase(found);
    forget_gone();
    into.start(held.what, held.version, held.round, 1, held.from, held.incarnation, at);
    into.set_copy(held.copy);
    into.to()[0] = held.to;
    into.delay()[0] = held.delay;
    if (held.garbled_by != kNoFault) into.corrupt(0, held.garbled_by);
    if (const auto marks = static_cast<MessageMarks>(held.marks & ~kHeldBack)) into.mark(0, marks);
    return true;
  }
  released_.clear();
  departed_ = 0;
  return false;
}

void HeldMessages::forget_gone() {
  while (!untils_.empty() && !waiting_.contains(untils_.top().second)) untils_.pop();
}

}  // namespace hearsay::faults
