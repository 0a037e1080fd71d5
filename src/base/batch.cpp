#include "base/batch.hpp"

#include <algorithm>
#include <array>

#include "base/bytes.hpp"
#include "base/check.hpp"

namespace hearsay {
namespace {

constexpr std::uint32_t kWords = 4;  // so many messages of a sender share one block

}  // namespace

/// Sets what all batches need. Does not clear the columns.
void Batch::start(Content what, Version version, Round round, std::size_t senders, std::size_t size) {
  rename(what, version);
  round_ = round;
  senders_ = senders;
  size_ = size;
  copy_ = 0;
  delayed_ = 0;
  followed_ = 0;
  marked_ = false;
  traffic_ = {};
  index_.clear();
  if (to_.size() >= size) return;
  garbled_by_.resize(size);
  from_.resize(size);
  life_.resize(size);
  at_.resize(size);
  to_.resize(size);
  delay_.resize(size);
  fate_.resize(size);
  drawn_.resize(size + kWords);  // room for whole blocks
}

void Batch::start(Content what, Version version, Round round, std::uint32_t fanout, NodeId from, Life life,
                  Tick at) {
  start(what, version, round, 1, std::size_t{fanout});
  for (std::uint32_t i = 0; i < fanout; ++i) {
    from_[i] = from;
    life_[i] = life;
    at_[i] = at;
    delay_[i] = 0;
    fate_[i] = kGoesOn;
  }
}

void Batch::start(Content what, Version version, Round round, std::uint32_t fanout,
                  std::span<const NodeId> from, std::span<const Life> life, std::span<const Tick> at) {
  start(what, version, round, from.size(), fanout * from.size());
  for (std::size_t row = 0; row < size_; row += senders_) {
    std::ranges::copy(from, from_.begin() + static_cast<std::ptrdiff_t>(row));
    std::ranges::copy(life, life_.begin() + static_cast<std::ptrdiff_t>(row));
    std::ranges::copy(at, at_.begin() + static_cast<std::ptrdiff_t>(row));
  }
  std::ranges::fill(delay(), 0U);
  std::ranges::fill(fate(), kGoesOn);
}

void Batch::copy(const Batch& of, std::span<const std::uint8_t> picked, std::uint32_t number) {
  HEARSAY_CHECK(number != 0 && picked.size() == of.size(), "no copies");
  start(of.what_, of.version_, of.round_, 1, std::size_t{sum_of_bytes(picked)});
  copy_ = number;
  followed_ = of.followed_;
  bytes_ = of.bytes_;
  traffic_ = of.traffic_;
  index_.resize(size_);
  std::size_t row = 0;
  for_each_nonzero(picked, [&](std::size_t i) {
    from_[row] = of.from_[i];
    life_[row] = of.life_[i];
    at_[row] = of.at_[i];
    to_[row] = of.to_[i];
    delay_[row] = of.delay_[i];
    fate_[row] = kGoesOn;
    index_[row] = of.index(i);
    if (of.garbled_by(i) != kGoesOn) garble(row, of.garbled_by(i));
    if (const auto marks = static_cast<Marks>(of.marks(i) & ~kHeldBack)) mark(row, marks);
    ++row;
  });
}

void Batch::mark(std::size_t i, Marks marks) {
  if (!marked_) marks_.assign(size_, 0);
  marked_ = true;
  marks_[i] = static_cast<Marks>(marks_[i] | marks);
}

void Batch::garble(std::size_t i, Fate by) {
  if ((marks(i) & kGarbled) == 0) garbled_by_[i] = by;
  mark(i, kGarbled);
}

Key Batch::keyed(const Key& key) const {
  Key mine = key.with(static_cast<std::uint64_t>(version_));
  if (copy_ != 0) mine = mine.with(copy_);
  if (followed_ != 0) mine = mine.with(followed_);
  return mine;
}

void Batch::draw(const Key& key) {
  const Key mine = keyed(key);
  if (!index_.empty()) return draw_copies(mine);
  if (senders_ == 1) return draw_for_one_sender(mine);
  for (std::size_t first = 0; first * senders_ < size_; first += kWords) {
    std::array<std::uint32_t*, kWords> columns = {};
    for (std::size_t word = 0; word < kWords && (first + word) * senders_ < size_; ++word)
      columns[word] = drawn_.data() + (first + word) * senders_;
    mine.blocks(senders_, from_.data(), life_.data(), round_, static_cast<std::uint32_t>(first / kWords),
                columns);
  }
}

void Batch::draw_for_one_sender(const Key& key) {
  for (std::uint32_t first = 0; first < size_; first += kWords)
    std::ranges::copy(key.block(from_[0], life_[0], round_, first / kWords), drawn_.begin() + first);
}

void Batch::draw_copies(const Key& key) {
  for (std::size_t i = 0; i < size_; ++i)
    drawn_[i] = key.block(from_[i], life_[i], round_, index_[i] / kWords)[index_[i] % kWords];
}

}  // namespace hearsay
