#pragma once

// Scales draws to a range, eight at a time. Compilers take three times as many steps. Call these only if
// has_avx2(). Each returns how many of the `count` draws it handled. The caller handles the rest.

#include <cstddef>
#include <cstdint>

namespace hearsay {

/// See UniformBelow::map.
std::size_t map_lanes(std::uint32_t range, std::uint32_t biased, std::size_t count,
                      const std::uint32_t* drawn, std::uint32_t* mapped, std::uint32_t* again);

/// Adds to onto[i] the sum of `min` and drawn[i] scaled to 0..range-1.
std::size_t add_scaled_lanes(std::uint32_t range, std::uint32_t min, std::size_t count,
                             const std::uint32_t* drawn, std::uint32_t* onto);

/// The same, but only where marked[i] is 1. All other marks must be 0.
std::size_t add_marked_lanes(std::uint32_t range, std::uint32_t min, std::size_t count,
                             const std::uint32_t* drawn, const std::uint8_t* marked, std::uint32_t* onto);

}  // namespace hearsay
