#pragma once

// Random durations, such as the latency of a message or the delay that a fault adds.

#include <array>
#include <cstdint>
#include <memory>
#include <span>

#include "base/time.hpp"

namespace hearsay {

/// How a span of time is distributed. Plain data, as a user writes it. m is the mean, s the jitter:
///
///   uniform      all of low..high equally likely, both ends included; a constant if they are equal
///   normal       mean m, standard deviation s
///   lognormal    e^x, x normal with variance v = ln(1 + s²/m²) and mean ln m - v/2
///   exponential  mean m; its standard deviation is m
///   pareto       type I: scale m (a - 1)/a, shape a = 1 + sqrt(1 + m²/s²), so that a > 2
///
/// Source: N. L. Johnson, S. Kotz, N. Balakrishnan, "Continuous Univariate Distributions", 2nd ed., 1994.
struct DurationModel {
  enum class Shape { uniform, normal, lognormal, exponential, pareto };

  Shape shape = Shape::uniform;
  Duration low = 0;     ///< The minimum. Lower values are raised to it.
  Duration high = 0;    ///< The maximum, or `kNever` for none. Higher values are lowered to it.
  Duration mean = 0;    ///< The mean before clamping, in (0, 1h]. Unused by `uniform`.
  Duration jitter = 0;  ///< The standard deviation, in (0, 1h]. Unused by `uniform` and `exponential`.

  friend bool operator==(const DurationModel&, const DurationModel&) = default;
};

/// Maps random words to the durations of a `DurationModel`, identically on every machine.
///
/// This is inverse transform sampling. A word u stands for the probability (u + 1/2) / 2^32, and its duration
/// is the quantile of that probability, rounded to whole microseconds. Uniform durations are computed
/// directly. All others are interpolated in a table. The table has the same number of cells for every halving
/// of the tail probability, so the tails are as accurate as the center.
///
/// A value type; copies share the table. Threads may share it.
class RandomDuration {
 public:
  /// Allocates the table. No other function allocates memory.
  explicit RandomDuration(const DurationModel& model);

  /// The minimum and maximum duration that any word gives. A distribution other than `uniform` is capped at
  /// two hours.
  Duration min() const { return min_; }
  Duration max() const { return max_; }

  /// Whether all words give the same duration, so that none needs to be drawn.
  bool constant() const { return min_ == max_; }

  /// Adds the duration for `drawn[i]` to `onto[i]`, in microseconds. Both spans have the same length. If
  /// `constant()` is true, `drawn` is not read. The sums must fit in 32 bits, so `max()` must be at most one
  /// hour.
  void add(std::span<const std::uint32_t> drawn, std::span<std::uint32_t> onto) const;

  /// Like the other `add`, but only where `marked[i]` is 1. All other entries of `marked` must be 0.
  void add(std::span<const std::uint32_t> drawn, std::span<const std::uint8_t> marked,
           std::span<std::uint32_t> onto) const;

  /// Returns the duration for one random word.
  Duration of(std::uint32_t drawn) const;

  /// The layout of the table. It divides the probabilities into intervals, called cells, and holds the
  /// quantile at each cell boundary. The lower half of the distribution comes first, then the upper half. In
  /// each half, the tail probability is divided into 32 octaves (ranges over which it doubles), the rarest
  /// first, with 2^`kCellBits` cells each. 15 of 16 draws read only an eighth of the table (4 KiB), which
  /// keeps that part in the cache.
  static constexpr unsigned kCellBits = 6;
  static constexpr std::size_t kEndsOfHalf = (std::size_t{32} << kCellBits) + 1;
  using Table = std::array<std::int64_t, 2 * kEndsOfHalf>;

 private:
  bool uniform() const { return table_ == nullptr && !constant(); }
  std::uint32_t lowest() const { return static_cast<std::uint32_t>(min_); }
  std::uint32_t values() const { return static_cast<std::uint32_t>(max_ - min_ + 1); }
  template <typename Wanted>
  void add_where(Wanted wanted, std::span<const std::uint32_t> drawn, std::span<std::uint32_t> onto) const;

  Duration min_;
  Duration max_;
  std::shared_ptr<const Table> table_;  // Null for uniform durations.
};

}  // namespace hearsay
