#include "base/message_batch.hpp"

#include <algorithm>
#include <array>

#include "base/bytes.hpp"
#include "base/check.hpp"

namespace hearsay {
namespace {

// The number of words in a `RandomBlock`. Each message uses one, so one block serves four messages of a
// sender.
constexpr std::uint32_t kWords = 4;

}  // namespace

/// Resets the scalar fields, and grows the per-message arrays to `size` elements. Does not clear those
/// arrays.
void MessageBatch::start(ContentId what, Version version, Round round, std::size_t senders,
                         std::size_t size) {
  set_content(what, version);
  round_ = round;
  senders_ = senders;
  size_ = size;
  copy_ = 0;
  delayed_ = 0;
  cause_ = 0;
  marked_ = false;
  traffic_ = {};
  edits_ = {};
  index_.clear();
  if (to_.size() >= size) return;
  corrupted_by_.resize(size);
  from_.resize(size);
  incarnation_.resize(size);
  at_.resize(size);
  to_.resize(size);
  delay_.resize(size);
  dropped_by_.resize(size);
  drawn_.resize(size + kWords);  // `draw_for_one_sender` writes whole blocks.
}

void MessageBatch::start(ContentId what, Version version, Round round, std::uint32_t fanout, NodeId from,
                         Incarnation incarnation, Tick at) {
  start(what, version, round, 1, std::size_t{fanout});
  for (std::uint32_t i = 0; i < fanout; ++i) {
    from_[i] = from;
    incarnation_[i] = incarnation;
    at_[i] = at;
    delay_[i] = 0;
    dropped_by_[i] = kNoFault;
  }
}

void MessageBatch::start(ContentId what, Version version, Round round, std::uint32_t fanout,
                         std::span<const NodeId> from, std::span<const Incarnation> incarnation,
                         std::span<const Tick> at) {
  start(what, version, round, from.size(), fanout * from.size());
  for (std::size_t row = 0; row < size_; row += senders_) {
    std::ranges::copy(from, from_.begin() + static_cast<std::ptrdiff_t>(row));
    std::ranges::copy(incarnation, incarnation_.begin() + static_cast<std::ptrdiff_t>(row));
    std::ranges::copy(at, at_.begin() + static_cast<std::ptrdiff_t>(row));
  }
  std::ranges::fill(delay(), 0U);
  std::ranges::fill(dropped_by(), kNoFault);
}

void MessageBatch::copy(const MessageBatch& of, std::span<const std::uint8_t> mask, std::uint32_t number) {
  HEARSAY_CHECK(number != 0 && mask.size() == of.size(), "no copies");
  start(of.content_, of.version_, of.round_, 1, std::size_t{sum_of_bytes(mask)});
  copy_ = number;
  cause_ = of.cause_;
  bytes_ = of.bytes_;
  traffic_ = of.traffic_;
  edits_ = of.edits_;
  index_.resize(size_);
  std::size_t row = 0;
  for_each_nonzero(mask, [&](std::size_t i) {
    from_[row] = of.from_[i];
    incarnation_[row] = of.incarnation_[i];
    at_[row] = of.at_[i];
    to_[row] = of.to_[i];
    delay_[row] = of.delay_[i];
    dropped_by_[row] = kNoFault;
    index_[row] = of.index(i);
    if (of.corrupted_by(i) != kNoFault) corrupt(row, of.corrupted_by(i));
    if (const auto marks = static_cast<MessageMarks>(of.marks(i) & ~(kHeldBack | kErrorStatus)))
      mark(row, marks);
    ++row;
  });
}

void MessageBatch::mark(std::size_t i, MessageMarks marks) {
  if (!marked_) marks_.assign(size_, 0);
  marked_ = true;
  marks_[i] = static_cast<MessageMarks>(marks_[i] | marks);
}

void MessageBatch::corrupt(std::size_t i, FaultId by) {
  if ((marks(i) & kCorrupted) == 0) corrupted_by_[i] = by;
  mark(i, kCorrupted);
}

void MessageBatch::set_error_status(std::size_t i, std::uint16_t status) {
  error_statuses_.resize(std::max(error_statuses_.size(), size_));
  error_statuses_[i] = status;
  mark(i, kErrorStatus);
}

RandomKey MessageBatch::key_for_batch(const RandomKey& key) const {
  RandomKey mine = key.with(static_cast<std::uint64_t>(version_));
  if (copy_ != 0) mine = mine.with(copy_);
  if (cause_ != 0) mine = mine.with(cause_);
  return mine;
}

void MessageBatch::draw(const RandomKey& key) {
  const RandomKey mine = key_for_batch(key);
  if (!index_.empty()) return draw_copies(mine);
  if (senders_ == 1) return draw_for_one_sender(mine);
  for (std::size_t first = 0; first * senders_ < size_; first += kWords) {
    std::array<std::uint32_t*, kWords> columns = {};
    for (std::size_t word = 0; word < kWords && (first + word) * senders_ < size_; ++word)
      columns[word] = drawn_.data() + (first + word) * senders_;
    mine.blocks(senders_, from_.data(), incarnation_.data(), round_,
                static_cast<std::uint32_t>(first / kWords), columns);
  }
}

void MessageBatch::draw_for_one_sender(const RandomKey& key) {
  for (std::uint32_t first = 0; first < size_; first += kWords)
    std::ranges::copy(key.block(from_[0], incarnation_[0], round_, first / kWords), drawn_.begin() + first);
}

void MessageBatch::draw_copies(const RandomKey& key) {
  for (std::size_t i = 0; i < size_; ++i)
    drawn_[i] = key.block(from_[i], incarnation_[i], round_, index_[i] / kWords)[index_[i] % kWords];
}

}  // namespace hearsay
