#include "base/philox_lanes.hpp"

#include <Random123/philox.h>

#include <bit>

#include "base/avx2.hpp"
#include "base/random.hpp"

namespace hearsay {

#if defined(__x86_64__)

namespace {

constexpr int kRounds = 10;
constexpr std::uint32_t kMultiplier0 = 0xD2511F53;
constexpr std::uint32_t kMultiplier1 = 0xCD9E8D57;
constexpr std::uint32_t kWeyl0 = 0x9E3779B9;
constexpr std::uint32_t kWeyl1 = 0xBB67AE85;

/// Four counters. Each word is in the low half of a 64-bit lane, and the high halves are unspecified.
struct Four {
  __m256i word[4];
};

HEARSAY_AVX2 Four load(const std::uint32_t* a, const std::uint32_t* b, std::uint32_t c, std::uint32_t d) {
  return {{load_four(a), load_four(b), broadcast_word(c), broadcast_word(d)}};
}

struct RoundKeys {
  __m256i key0[kRounds];
  __m256i key1[kRounds];
};

HEARSAY_AVX2 RoundKeys round_keys(std::uint64_t key) {
  RoundKeys keys;
  auto key0 = static_cast<std::uint32_t>(key);
  auto key1 = static_cast<std::uint32_t>(key >> 32);
  for (int round = 0; round < kRounds; ++round, key0 += kWeyl0, key1 += kWeyl1) {
    keys.key0[round] = broadcast_word(key0);
    keys.key1[round] = broadcast_word(key1);
  }
  return keys;
}

HEARSAY_AVX2 void step(Four& four, __m256i key0, __m256i key1) {
  const __m256i product0 = _mm256_mul_epu32(four.word[0], broadcast_word(kMultiplier0));
  const __m256i product1 = _mm256_mul_epu32(four.word[2], broadcast_word(kMultiplier1));
  four.word[0] = _mm256_xor_si256(_mm256_xor_si256(_mm256_srli_epi64(product1, 32), four.word[1]), key0);
  four.word[2] = _mm256_xor_si256(_mm256_xor_si256(_mm256_srli_epi64(product0, 32), four.word[3]), key1);
  four.word[1] = product1;
  four.word[3] = product0;
}

}  // namespace

/// Uses SSE2, where one instruction computes both products of a round.
std::array<std::uint32_t, 4> philox(std::uint64_t key, std::array<std::uint32_t, 4> counter) {
  auto words = std::bit_cast<__m128i>(counter);
  __m128i round_key =
      _mm_unpacklo_epi32(_mm_cvtsi64_si128(static_cast<std::int64_t>(key)), _mm_setzero_si128());
  const __m128i multipliers = _mm_set_epi64x(kMultiplier1, kMultiplier0);
  const __m128i weyl = _mm_set_epi64x(kWeyl1, kWeyl0);
  for (int round = 0; round < kRounds; ++round) {
    const __m128i products = _mm_shuffle_epi32(_mm_mul_epu32(words, multipliers), _MM_SHUFFLE(0, 1, 2, 3));
    words = _mm_xor_si128(_mm_xor_si128(_mm_srli_epi64(words, 32), round_key), products);
    round_key = _mm_add_epi32(round_key, weyl);
  }
  return std::bit_cast<std::array<std::uint32_t, 4>>(words);
}

HEARSAY_AVX2 std::size_t philox_lanes(std::uint64_t key, std::size_t count, const std::uint32_t* a,
                                      const std::uint32_t* b, std::uint32_t c, std::uint32_t d,
                                      const std::array<std::uint32_t*, 4>& into) {
  const RoundKeys keys = round_keys(key);
  std::size_t i = 0;
  for (; i + RandomKey::kLanes <= count; i += RandomKey::kLanes) {
    Four first = load(a + i, b + i, c, d);
    Four second = load(a + i + 4, b + i + 4, c, d);
    for (int round = 0; round < kRounds; ++round) {
      step(first, keys.key0[round], keys.key1[round]);
      step(second, keys.key0[round], keys.key1[round]);
    }
    for (std::size_t word = 0; word < 4; ++word) {
      if (into[word] == nullptr) continue;
      store_four(first.word[word], into[word] + i);
      store_four(second.word[word], into[word] + i + 4);
    }
  }
  return i;
}

#else

std::array<std::uint32_t, 4> philox(std::uint64_t key, std::array<std::uint32_t, 4> counter) {
  const philox4x32_key_t halves = {{static_cast<std::uint32_t>(key), static_cast<std::uint32_t>(key >> 32)}};
  const philox4x32_ctr_t words = {{counter[0], counter[1], counter[2], counter[3]}};
  const philox4x32_ctr_t drawn = philox4x32(words, halves);
  return {drawn.v[0], drawn.v[1], drawn.v[2], drawn.v[3]};
}

std::size_t philox_lanes(std::uint64_t, std::size_t, const std::uint32_t*, const std::uint32_t*,
                         std::uint32_t, std::uint32_t, const std::array<std::uint32_t*, 4>&) {
  return 0;
}

#endif

}  // namespace hearsay
