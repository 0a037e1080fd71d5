#include "base/random.hpp"

#include <xxhash.h>

#include <bit>
#include <cmath>

#include "base/avx2.hpp"
#include "base/philox_lanes.hpp"
#include "base/uniform_lanes.hpp"

namespace hearsay {
namespace {

/// Returns XXH64 of a single word. The library gives the same result, but is optimized for long inputs.
std::uint64_t xxh64(std::uint64_t word, std::uint64_t seed) {
  constexpr std::uint64_t kPrimes[] = {0x9E3779B185EBCA87, 0xC2B2AE3D27D4EB4F, 0x165667B19E3779F9,
                                       0x85EBCA77C2B2AE63, 0x27D4EB2F165667C5};
  std::uint64_t hash = seed + kPrimes[4] + sizeof word;
  hash ^= std::rotl(word * kPrimes[1], 31) * kPrimes[0];
  hash = std::rotl(hash, 27) * kPrimes[0] + kPrimes[3];
  hash = (hash ^ hash >> 33) * kPrimes[1];
  hash = (hash ^ hash >> 29) * kPrimes[2];
  return hash ^ hash >> 32;
}

}  // namespace

RandomKey::RandomKey(std::uint64_t seed, std::string_view purpose)
    : value_(XXH64(purpose.data(), purpose.size(), seed)) {}

RandomKey RandomKey::with(std::uint64_t part) const { return RandomKey(xxh64(part, value_)); }

void RandomKey::blocks(std::size_t count, const std::uint32_t* a, const std::uint32_t* b, std::uint32_t c,
                       std::uint32_t d, const std::array<std::uint32_t*, 4>& into) const {
  std::size_t i = 0;
  if (count > 1 && has_avx2()) i = philox_lanes(value_, count, a, b, c, d, into);
  for (; i < count; ++i) {
    const RandomBlock drawn = block(a[i], b[i], c, d);
    for (std::size_t word = 0; word < 4; ++word)
      if (into[word] != nullptr) into[word][i] = drawn[word];
  }
}

RandomBlock RandomKey::block(std::uint32_t a, std::uint32_t b, std::uint32_t c, std::uint32_t d) const {
  return philox(value_, {a, b, c, d});
}

void UniformBelow::map(std::size_t count, const std::uint32_t* drawn, std::uint32_t* mapped,
                       std::uint32_t* again) const {
  std::size_t i = has_avx2() ? map_lanes(range_, biased_, count, drawn, mapped, again) : 0;
  for (; i < count; ++i) {
    mapped[i] = (*this)(drawn[i]);
    again[i] |= mapped[i] == kDrawAgain ? 1 : 0;
  }
}

Chance::Chance(double probability) {
  const auto draws = static_cast<std::uint64_t>(std::llround(std::ldexp(probability, 32)));
  never_ = draws == 0;
  last_ = static_cast<std::uint32_t>(draws - 1);
}

}  // namespace hearsay
