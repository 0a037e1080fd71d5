#pragma once

// Tests and limits for the expectation of values between 0 and 1, whatever their distribution. The method is
// betting.
//
// To test whether the expectation exceeds m, start with a capital of 1. For each value x, multiply the
// capital by 1 + f (x / m - 1), where f in (0, 1] is the share that is at stake. If the expectation is m or
// less, the capital is not expected to grow. Then, by Ville's inequality, it ever reaches 1/a with
// probability at most a. So one may check after each value, and stop when the capital has reached 1/a.
//
// The capital is split over several fixed stakes f, with half of it on f = 1. So the order of the values does
// not matter, and the stakes that suit the variance of the values win.
//
// Source: I. Waudby-Smith, A. Ramdas, "Estimating means of bounded random variables by betting", J. R.
// Statist. Soc. B 86 (2024), 1-27.

#include <cstdint>
#include <map>

#include "verdict/intervals.hpp"

namespace hearsay::verdict {

class BettedMean {
 public:
  /// 0 <= value <= 1.
  void add(double value, std::uint64_t times = 1);
  void add(const BettedMean& more);

  std::uint64_t count() const { return count_; }
  double mean() const;  ///< 0 if there is no value

  /// Whether the values show that the expectation is above, or below, `bound`; 0 < bound < 1. A yes is wrong
  /// with probability at most `error`, even if one asks after each value.
  bool shows_above(double bound, double error) const;
  bool shows_below(double bound, double error) const;

  /// The expectation lies within these limits with this probability.
  Interval two_sided(double confidence) const;

  /// The same values, each `factor` times as often.
  BettedMean times(std::uint64_t factor) const;

 private:
  double evidence_above(double bound) const;
  double low(double error) const;
  BettedMean mirrored() const;

  std::map<double, std::uint64_t> values_;  // each value, with how often it came
  std::uint64_t count_ = 0;
};

}  // namespace hearsay::verdict
