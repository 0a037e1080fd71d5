#include "base/bytes.hpp"

#include <algorithm>

namespace hearsay {
namespace {

constexpr std::size_t kEight = sizeof(std::uint64_t);

/// Returns the sum of the eight bytes of a word.
std::uint64_t sum_of_word(std::uint64_t eight) {
  constexpr std::uint64_t kEven = 0x00FF00FF00FF00FF;
  constexpr std::uint64_t kOnes = 0x0001000100010001;
  return ((eight & kEven) + (eight >> 8 & kEven)) * kOnes >> 48;
}

}  // namespace

// Keeps eight one-byte sums in a single word. A chunk has at most 255 words, so no sum overflows.
std::uint64_t sum_of_bytes(std::span<const std::uint8_t> bytes) {
  constexpr std::size_t kChunkSize = 255 * kEight;
  std::uint64_t sum = 0;
  for (std::size_t begin = 0; begin < bytes.size(); begin += kChunkSize) {
    const auto some = bytes.subspan(begin, std::min(kChunkSize, bytes.size() - begin));
    std::uint64_t sums = 0;
    std::size_t i = 0;
    for (; i + kEight <= some.size(); i += kEight) {
      std::uint64_t eight = 0;
      std::memcpy(&eight, some.data() + i, kEight);
      sums += eight;
    }
    sum += sum_of_word(sums);
    for (; i < some.size(); ++i) sum += some[i];
  }
  return sum;
}

}  // namespace hearsay
