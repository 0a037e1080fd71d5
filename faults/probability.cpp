#include "faults/probability.hpp"

#include "base/wide.hpp"

namespace hearsay::faults {
namespace {

HEARSAY_WIDE std::uint32_t hit(std::size_t count, const std::uint8_t* eligible, const std::uint32_t* drawn,
                               std::uint32_t last, std::uint8_t* hits) {
  std::uint32_t sum = 0;
  for (std::size_t i = 0; i < count; ++i) {
    hits[i] = static_cast<std::uint8_t>(eligible[i] & static_cast<std::uint8_t>(drawn[i] <= last));
    sum += hits[i];
  }
  return sum;
}

HEARSAY_WIDE void give(std::size_t count, const std::uint8_t* hits, Fate mine, Fate* fate) {
  for (std::size_t i = 0; i < count; ++i) fate[i] = static_cast<Fate>(fate[i] | (hits[i] * mine));
}

}  // namespace

RandomFault::RandomFault(const Context& context)
    : key_(context.key), share_(context.rule, "probability"), chance_(share_.most()) {}

std::uint64_t RandomFault::draw(Batch& batch, const Key& key, Picked eligible) {
  if (chance_.never()) return 0;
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

std::uint64_t ChanceFault::judge(Batch& batch, Picked eligible, Fate mine, Effects& effects) {
  const std::uint64_t count = draw(batch, key(), eligible);
  if (count != 0) hit(batch, hits_, mine, effects);
  return count;
}

void take(Batch& batch, Picked hits, Fate mine) {
  give(batch.size(), hits.data(), mine, batch.fate().data());
}

void mark(Batch& batch, Picked hits, Marks marks) {
  for (std::size_t i = 0; i < hits.size(); ++i)
    if (hits[i] != 0) batch.mark(i, marks);
}

}  // namespace hearsay::faults
