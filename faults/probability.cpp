#include "faults/probability.hpp"

#include "base/wide.hpp"

namespace hearsay::faults {
namespace {

/// Sets `hits[i]` if message i is eligible and its random word is at most `last`. Returns the number of hits.
HEARSAY_WIDE std::uint32_t hit(std::size_t count, const std::uint8_t* eligible, const std::uint32_t* drawn,
                               std::uint32_t last, std::uint8_t* hits) {
  std::uint32_t sum = 0;
  for (std::size_t i = 0; i < count; ++i) {
    hits[i] = static_cast<std::uint8_t>(eligible[i] & static_cast<std::uint8_t>(drawn[i] <= last));
    sum += hits[i];
  }
  return sum;
}

/// Sets `dropped_by[i]` to `id` for each hit. The loop has no branch, so that it can be vectorized.
HEARSAY_WIDE void give(std::size_t count, const std::uint8_t* hits, FaultId id, FaultId* dropped_by) {
  for (std::size_t i = 0; i < count; ++i)
    dropped_by[i] = static_cast<FaultId>(dropped_by[i] | (hits[i] * id));
}

}  // namespace

RandomFault::RandomFault(const Context& context)
    : key_(context.key), share_(context.rule, "probability"), chance_(share_.max()) {}

std::uint64_t RandomFault::draw(MessageBatch& batch, const RandomKey& key, MessageMask eligible) {
  if (chance_.never()) {
    hits_.assign(batch.size(), 0);
    return 0;
  }
  batch.draw(key);
  hits_.resize(batch.size());
  if (share_.constant())
    return faults::hit(batch.size(), eligible.data(), batch.drawn().data(), chance_.last(), hits_.data());
  std::uint64_t sum = 0;
  for (std::size_t i = 0; i < batch.size(); ++i) {
    hits_[i] = eligible[i] != 0 && Chance(share_.at(batch.at()[i])).hits(batch.drawn()[i]) ? 1 : 0;
    sum += hits_[i];
  }
  return sum;
}

std::uint64_t ChanceFault::apply(MessageBatch& batch, MessageMask eligible, FaultId id, Effects& effects) {
  const std::uint64_t count = draw(batch, key(), eligible);
  if (count != 0) hit(batch, hits_, id, effects);
  return count;
}

void drop_messages(MessageBatch& batch, MessageMask hits, FaultId id) {
  give(batch.size(), hits.data(), id, batch.dropped_by().data());
}

void mark(MessageBatch& batch, MessageMask hits, MessageMarks marks) {
  for (std::size_t i = 0; i < hits.size(); ++i)
    if (hits[i] != 0) batch.mark(i, marks);
}

}  // namespace hearsay::faults
