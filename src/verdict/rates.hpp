#pragma once

// The share of versions that commit within a time limit, with its confidence intervals and tests.

#include <cstdint>
#include <optional>

#include "base/time.hpp"
#include "metrics/outcome.hpp"
#include "verdict/betting.hpp"
#include "verdict/intervals.hpp"

namespace hearsay::verdict {

/// The confidence level of the two-sided intervals in reports.
inline constexpr double kConfidence = 0.95;

/// The rate at which the settled (committed or lost) versions of an outcome commit within a time limit.
/// Normally each version is one observation. If the versions of a run depend on each other, each run is one
/// observation, whose value is its share of commits.
///
/// For a fixed number of independent versions, confidence limits come from the binomial distribution. If runs
/// are the observations, or if runs are added until the verdict is decided, they come from the sequential
/// test in betting.hpp.
class CommitRate {
 public:
  /// Counts the versions whose latency is at most `within` as committed. The default accepts any version that
  /// met its deadline.
  explicit CommitRate(const metrics::Outcome& outcome, Duration within = kNever - 1);

  std::uint64_t versions() const { return versions_; }
  std::uint64_t committed() const { return committed_; }

  /// Returns the observed share over all versions of all runs, or nothing if no version has settled.
  std::optional<double> value() const;

  /// Returns a confidence interval for the true rate. Versions that an interruption left open widen a
  /// binomial interval, and are ignored by the sequential test.
  Interval interval(double confidence = kConfidence) const;

  /// Whether the observations show that the true rate is at least `bound` (or below it). The probability of a
  /// false positive is at most `error`.
  bool shows_at_least(double bound, double error) const;
  bool shows_below(double bound, double error) const;

  /// Adds the observations from further runs of the same scenario.
  CommitRate& operator+=(const CommitRate& more);

  /// Returns the sample with each observation repeated `factor` times, to predict what more runs would show.
  CommitRate times(std::uint64_t factor) const;

 private:
  /// Whether limits come from the sequential test rather than from the binomial distribution.
  bool bets_;
  std::uint64_t versions_ = 0;
  std::uint64_t committed_ = 0;
  std::uint64_t open_ = 0;
  BettedMean shares_;  // The observations for the sequential test: a share per run, or 0 or 1 per version.
};

}  // namespace hearsay::verdict
