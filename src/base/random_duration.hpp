#pragma once

// Random spans of time: how long a message travels, how long a fault holds it back.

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
  Duration low = 0;     ///< the least duration; lower values are raised to it
  Duration high = 0;    ///< the greatest duration; higher values are lowered to it; kNever: no bound
  Duration mean = 0;    ///< before `low` and `high` apply; 0 < mean <= 1h; unused by uniform
  Duration jitter = 0;  ///< the standard deviation; 0 < jitter <= 1h; unused by uniform and exponential

  friend bool operator==(const DurationModel&, const DurationModel&) = default;
};

/// Turns random words into the durations of a DurationModel, the same on every machine. A word u stands for
/// the probability (u + 1/2) / 2^32. Its duration is the quantile of this probability, rounded to whole
/// microseconds. Uniform durations are computed. All others are interpolated in a table. The table has
/// equally many cells for every halving of the tail probability, so both tails are as exact as the middle.
///
/// A value type; copies share the table. Threads may share it.
class RandomDuration {
 public:
  /// Allocates the table. No other function allocates memory.
  explicit RandomDuration(const DurationModel& model);

  /// The least and the greatest duration that any word gives. Unless they are uniform, more than two hours is
  /// given as two hours.
  Duration min() const { return min_; }
  Duration max() const { return max_; }

  /// Whether all words give the same duration, so that none needs to be drawn.
  bool constant() const { return min_ == max_; }

  /// Adds to onto[i] the duration of drawn[i], in microseconds. Both columns have the same length. If
  /// constant(), `drawn` is not read. Sums must fit 32 bits, so max() must be at most one hour.
  void add(std::span<const std::uint32_t> drawn, std::span<std::uint32_t> onto) const;

  /// The same, but only where marked[i] is 1. All other marks must be 0.
  void add(std::span<const std::uint32_t> drawn, std::span<const std::uint8_t> marked,
           std::span<std::uint32_t> onto) const;

  /// The duration of one word.
  Duration of(std::uint32_t drawn) const;

  /// The ends of the cells of the table. The tail probability has 32 octaves, the rarest first, with
  /// 2^kCellBits cells each. The lower half of the distribution comes first, then the upper half. 15 of 16
  /// draws read only an eighth of the table, 4 KiB.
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
  std::shared_ptr<const Table> table_;  // null for uniform durations
};

}  // namespace hearsay
