#pragma once

// Philox4x32-10, bit for bit as in Random123, but faster on processors of x86: compilers do not vectorise it
// by themselves.

#include <array>
#include <cstddef>
#include <cstdint>

namespace hearsay {

/// The block of one counter.
std::array<std::uint32_t, 4> philox(std::uint64_t key, std::array<std::uint32_t, 4> counter);

/// Draws the blocks of the counters (a[i], b[i], c, d) under `key`, in full groups of RandomKey::kLanes.
/// Returns how many of the `count` blocks it drew: the caller draws the rest. Call this only if has_avx2().
std::size_t philox_lanes(std::uint64_t key, std::size_t count, const std::uint32_t* a, const std::uint32_t* b,
                         std::uint32_t c, std::uint32_t d, const std::array<std::uint32_t*, 4>& into);

}  // namespace hearsay
