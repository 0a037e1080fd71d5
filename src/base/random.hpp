#pragma once

// Counter-based random numbers. Every draw is a pure function of a key (the seed and a purpose) and a counter
// (the identity of what is decided, such as a message). So neither timing nor the order of execution can
// change a draw.
//
// The generator is Philox4x32-10: J. K. Salmon et al., "Parallel random numbers: as easy as 1, 2, 3", SC
// 2011.

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace hearsay {

/// Four draws, each uniform over all 32-bit words.
using RandomBlock = std::array<std::uint32_t, 4>;

/// A key for random draws. A value type; threads may share it.
class RandomKey {
 public:
  /// Creates the key for one purpose, such as "targets" or the name of a fault, in the run with `seed`.
  RandomKey(std::uint64_t seed, std::string_view purpose);

  /// These derive an independent subkey, such as for one version, one attempt, or one repetition of a fault.
  RandomKey with(std::uint64_t part) const;
  RandomKey with(std::string_view part) const { return RandomKey(value_, part); }

  /// Returns the four draws for the counter (a, b, c, d).
  RandomBlock block(std::uint32_t a, std::uint32_t b, std::uint32_t c, std::uint32_t d) const;

  /// Computes `block(a[i], b[i], c, d)` for each i < `count`. Word w of block i goes to `into[w][i]`, unless
  /// `into[w]` is null.
  void blocks(std::size_t count, const std::uint32_t* a, const std::uint32_t* b, std::uint32_t c,
              std::uint32_t d, const std::array<std::uint32_t*, 4>& into) const;
  /// The number of blocks that `philox_lanes` computes per iteration.
  static constexpr std::uint32_t kLanes = 8;

 private:
  explicit RandomKey(std::uint64_t value) : value_(value) {}

  std::uint64_t value_;
};

/// A probability as a threshold for 32-bit draws: a draw hits if it is at or below the threshold. 0 and 1 are
/// exact, and other probabilities are rounded to a multiple of 2^-32.
class Chance {
 public:
  explicit Chance(double probability);

  bool never() const { return never_; }
  bool hits(std::uint32_t draw) const { return !never_ && draw <= last_; }

  /// The greatest draw that hits. Not valid if `never()` is true.
  std::uint32_t last() const { return last_; }

 private:
  std::uint32_t last_;
  bool never_;
};

/// `UniformBelow` maps a draw to 0..range-1 without bias. For at most `range` of the 2^32 draws it returns
/// `kDrawAgain`, and the caller must draw another word. Source: D. Lemire, "Fast random integer generation in
/// an interval", ACM TOMACS 29 (2019).
inline constexpr std::uint32_t kDrawAgain = 0xFFFFFFFF;
class UniformBelow {
 public:
  explicit UniformBelow(std::uint32_t range) : range_(range), biased_(-range % range) {}

  std::uint32_t operator()(std::uint32_t draw) const {
    const std::uint64_t product = std::uint64_t{range_} * draw;
    return static_cast<std::uint32_t>(product) < biased_ ? kDrawAgain
                                                         : static_cast<std::uint32_t>(product >> 32);
  }

  /// Maps `count` draws. Sets `again[i]` to a nonzero value where another word must be drawn.
  void map(std::size_t count, const std::uint32_t* drawn, std::uint32_t* mapped, std::uint32_t* again) const;

 private:
  std::uint32_t range_;
  std::uint32_t biased_;  // A draw is rejected if the low half of its product is below this.
};

/// Maps `draw` to 0..range-1 without rejection. The probability of each value is off by less than 2^-32,
/// which is negligible for durations.
constexpr std::uint64_t scaled(std::uint64_t range, std::uint32_t draw) {
  return (range >> 32) * draw + ((range & 0xFFFFFFFF) * draw >> 32);
}

}  // namespace hearsay
