#pragma once

// Scales random words to a range with AVX2, eight at a time. Code from the compiler's vectorizer needs three
// times as many instructions.
//
// Call these functions only if `has_avx2()` is true. Each returns how many of the `count` draws it handled,
// and the caller handles the rest.

#include <cstddef>
#include <cstdint>

namespace hearsay {

/// The vectorized part of `UniformBelow::map`.
std::size_t map_lanes(std::uint32_t range, std::uint32_t biased, std::size_t count,
                      const std::uint32_t* drawn, std::uint32_t* mapped, std::uint32_t* again);

/// Scales `drawn[i]` to 0..range-1, and adds the result plus `min` to `onto[i]`.
std::size_t add_scaled_lanes(std::uint32_t range, std::uint32_t min, std::size_t count,
                             const std::uint32_t* drawn, std::uint32_t* onto);

/// Like `add_scaled_lanes`, but only where `marked[i]` is 1. All other entries of `marked` must be 0.
std::size_t add_marked_lanes(std::uint32_t range, std::uint32_t min, std::size_t count,
                             const std::uint32_t* drawn, const std::uint8_t* marked, std::uint32_t* onto);

}  // namespace hearsay
