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
/// observed sum in that case, and the smaller one counts:
///  - With many runs, it is the tail of a normal distribution, times 3.22. Source: I. Pinelis, "Toward the
///    best constant factor for the Rademacher-Gaussian tail comparison", ESAIM: Probability and Statistics 11
///    (2007), 412-426.
///  - With few runs, it is the Chernoff bound: n differences that all have the same sign have a probability
///    of 2^-n.
class Differences {
 public:
  void add(double difference);

  double mean() const { return count_ == 0 ? 0 : sum_ / static_cast<double>(count_); }

  /// Whether the differences are significantly negative. If nothing changed, this is true with probability at
  /// most `error`.
  bool show_fall(double error) const;

  /// Estimates how many differences `show_fall` would need, if further ones resemble the present ones. The
  /// sum must be negative.
  std::uint64_t count_to_show(double error) const;

  /// Returns the 95% confidence interval of the mean difference. Empty if there are fewer than two
  /// differences, or all are 0.
  std::optional<verdict::Interval> interval() const;

  /// Returns the minimum number of pairs for which `show_fall` can be true.
  static std::uint64_t min_count(double error);

 private:
  double log_chernoff() const;

  std::uint64_t count_ = 0;
  double sum_ = 0;
  double squares_ = 0;
  std::map<double, std::uint64_t> sizes_;  // How often each nonzero absolute difference occurred.
};

/// Returns the two-sided 95% critical value of Student's t-distribution with `freedom` degrees of freedom.
double student(double freedom);

/// Returns `difference` plus and minus `margin`, clamped to [-1, 1], since two fractions differ by at most 1.
verdict::Interval interval_of_difference(double difference, double margin);

}  // namespace hearsay::regression
