#pragma once

#include <cstdint>

namespace hearsay {

/// How the fault `slice` splits TCP data into pieces: a sequence of random sizes from `min` to `max` bytes.
struct Slicing {
  std::uint32_t min = 0;
  std::uint32_t max = 0;    ///< 0 if the data is not split.
  std::uint32_t state = 0;  ///< The random word from which the next size is computed.

  explicit operator bool() const { return max > 0; }

  /// Returns the size of the next piece, and advances a linear congruential generator.
  std::uint32_t next_size() {
    const auto extra = static_cast<std::uint32_t>((std::uint64_t{max - min} + 1) * state >> 32);
    state = state * 1'664'525 + 1'013'904'223;
    return min + extra;
  }
};

}  // namespace hearsay
