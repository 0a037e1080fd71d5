#pragma once

// Sequential tests and confidence limits for the mean of values between 0 and 1, whatever their distribution.
// The method is testing by betting.
//
// To test whether the true mean exceeds m, start with a capital of 1. For each value x, multiply the capital
// by 1 + f (x / m - 1), where f in (0, 1] is the share that is at stake. If the true mean is m or less, the
// capital is not expected to grow. Then, by Ville's inequality, the probability that the capital ever reaches
// 1/a is at most a. So the caller may test after each value, and stop when the capital has reached 1/a.
//
// The capital is split over several fixed stakes f, with half of it on f = 1. So the order of the values does
// not matter, and the stakes that suit the variance of the values dominate the total.
//
// Source: I. Waudby-Smith, A. Ramdas, "Estimating means of bounded random variables by betting", J. R.
// Statist. Soc. B 86 (2024), 1-27.

#include <cstdint>
#include <map>

#include "verdict/intervals.hpp"

namespace hearsay::verdict {

/// A sample of values between 0 and 1, with tests and confidence limits for its true mean.
class BettedMean {
 public:
  /// Adds `value` to the sample `times` times. Requires 0 <= `value` <= 1.
  void add(double value, std::uint64_t times = 1);
  void add(const BettedMean& more);

  std::uint64_t count() const { return count_; }
  double mean() const;  ///< The sample mean, or 0 if the sample is empty.

  /// Whether the sample shows that the true mean is above (or below) `bound`, where 0 < `bound` < 1. The
  /// probability of a false positive is at most `error`, even if the caller tests after each value.
  bool shows_above(double bound, double error) const;
  bool shows_below(double bound, double error) const;

  /// Returns a confidence interval for the true mean.
  Interval two_sided(double confidence) const;

  /// Returns a copy of the sample in which each value occurs `factor` times as often.
  BettedMean times(std::uint64_t factor) const;

 private:
  double evidence_above(double bound) const;
  double low(double error) const;
  BettedMean mirrored() const;

  std::map<double, std::uint64_t> values_;  // The number of occurrences of each value.
  std::uint64_t count_ = 0;
};

}  // namespace hearsay::verdict
