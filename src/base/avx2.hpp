#pragma once

// Helpers for loops that are vectorized by hand, because compilers do not vectorize them well. Call them only
// if `has_avx2()` is true.

#if defined(__x86_64__)

#include <immintrin.h>

#include <cstdint>

/// Compiles the function that follows with AVX2 enabled.
#define HEARSAY_AVX2 __attribute__((target("avx2")))

namespace hearsay {

/// Whether this processor has AVX2.
inline bool has_avx2() {
  static const bool can = __builtin_cpu_supports("avx2") != 0;
  return can;
}

/// Returns `word` in the low half of each 64-bit lane.
HEARSAY_AVX2 inline __m256i broadcast_word(std::uint32_t word) { return _mm256_set1_epi64x(word); }

/// Loads four 32-bit words, each into the low half of a 64-bit lane.
HEARSAY_AVX2 inline __m256i load_four(const std::uint32_t* words) {
  return _mm256_cvtepu32_epi64(_mm_loadu_si128(reinterpret_cast<const __m128i*>(words)));
}

/// Loads eight bytes, and zero-extends each to a 32-bit lane.
HEARSAY_AVX2 inline __m256i load_eight_bytes(const std::uint8_t* bytes) {
  return _mm256_cvtepu8_epi32(_mm_loadu_si64(bytes));
}

HEARSAY_AVX2 inline __m256i load_lanes(const void* lanes) {
  return _mm256_loadu_si256(static_cast<const __m256i*>(lanes));
}

/// Stores the low halves of the four 64-bit lanes as four consecutive words.
HEARSAY_AVX2 inline void store_four(__m256i lanes, std::uint32_t* into) {
  const __m256i low_halves = _mm256_setr_epi32(0, 2, 4, 6, 0, 2, 4, 6);
  const __m256i packed = _mm256_permutevar8x32_epi32(lanes, low_halves);
  _mm_storeu_si128(reinterpret_cast<__m128i*>(into), _mm256_castsi256_si128(packed));
}

}  // namespace hearsay

#else

#define HEARSAY_AVX2

namespace hearsay {

inline bool has_avx2() { return false; }

}  // namespace hearsay

#endif
