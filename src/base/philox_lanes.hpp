#pragma once

// The random number generator Philox4x32-10. The output is identical to that of Random123, but this version
// is vectorized by hand for x86, because compilers do not vectorize it.

#include <array>
#include <cstddef>
#include <cstdint>

namespace hearsay {

/// Returns the four random words for one counter.
std::array<std::uint32_t, 4> philox(std::uint64_t key, std::array<std::uint32_t, 4> counter);

/// Computes `philox(key, {a[i], b[i], c, d})` for i from 0, and stores word w of each result in `into[w][i]`,
/// unless `into[w]` is null. It handles `RandomKey::kLanes` counters at a time. Returns how many of the
/// `count` counters it handled; the caller computes the rest. Requires `has_avx2()`.
std::size_t philox_lanes(std::uint64_t key, std::size_t count, const std::uint32_t* a, const std::uint32_t* b,
                         std::uint32_t c, std::uint32_t d, const std::array<std::uint32_t*, 4>& into);

}  // namespace hearsay
