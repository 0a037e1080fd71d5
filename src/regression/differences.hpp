#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "verdict/intervals.hpp"

namespace hearsay::regression {

/// Tests the differences between pairs of runs. The two runs of a pair have the same seed, one before and one
/// after a change.
///
/// If nothing changed, each difference is as likely to be -d as d. Two bounds limit the probability of the
/// observed sum in that case, and the smaller one counts. With many runs, that is the tail of a normal
/// distribution, times 3.22. Source: I. Pinelis, "Toward the best constant factor for the Rademacher-Gaussian
/// tail comparison", ESAIM: Probability and Statistics 11 (2007), 412-426. With few runs, it is the bound of
/// H. Chernoff: n differences that all have the same sign have a chance of 2^-n.
class Differences {
 public:
  void add(double difference);

  double mean() const { return count_ == 0 ? 0 : sum_ / static_cast<double>(count_); }

  /// Whether the differences show a fall. If nothing changed, this is true with probability at most `error`.
  bool show_fall(double error) const;

  /// About how many differences would show the fall, if further ones are like these. The sum must be below 0.
  std::uint64_t count_to_show(double error) const;

  /// The expected difference lies within these limits in 19 of 20 cases. Nothing if too few differences are
  /// not 0.
  std::optional<verdict::Interval> interval() const;

  /// The least number of pairs that can show anything.
  static std::uint64_t min_count(double error);

 private:
  double log_chernoff() const;

  std::uint64_t count_ = 0;
  double sum_ = 0;
  double squares_ = 0;
  std::map<double, std::uint64_t> sizes_;  // how often each nonzero size of difference came
};

/// Student's distribution: 95 % of it lie within so many standard errors on each side.
double student(double freedom);

/// Two fractions differ by at most 1, so the interval ends there.
verdict::Interval interval_of_difference(double difference, double margin);

}  // namespace hearsay::regression
