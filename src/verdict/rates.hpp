#pragma once

// The share of versions that commit within a time, and how sure that is.

#include <cstdint>
#include <optional>

#include "base/time.hpp"
#include "metrics/outcome.hpp"
#include "verdict/betting.hpp"
#include "verdict/intervals.hpp"

namespace hearsay::verdict {

/// The confidence of the intervals that results show.
inline constexpr double kConfidence = 0.95;

/// The rate at which the settled versions of an outcome commit within a time. Each version is one
/// observation. But if the versions of a run depend on each other, the run is one observation: its share of
/// commits.
///
/// For a fixed number of independent versions, limits come from the binomial distribution. If runs are the
/// observations, or if runs are added until a verdict is sure, limits come from betting (betting.hpp).
class CommitRate {
 public:
  /// Counts versions whose latency is at most `within`. kNever - 1 takes in every committed one.
  explicit CommitRate(const metrics::Outcome& outcome, Duration within = kNever - 1);

  std::uint64_t versions() const { return versions_; }
  std::uint64_t committed() const { return committed_; }

  /// The share over all versions of all runs. Nothing if none has settled.
  std::optional<double> value() const;

  /// The true rate lies within these limits with this probability. Limits from betting leave out open
  /// versions.
  Interval interval(double confidence = kConfidence) const;

  /// Whether the observations show that the true rate is at least `bound`, or below it. A yes is wrong with
  /// probability at most `error`.
  bool shows_at_least(double bound, double error) const;
  bool shows_below(double bound, double error) const;

  /// Adds what other runs of the same scenario showed.
  CommitRate& operator+=(const CommitRate& more);

  /// The rate after `factor` times as many observations, if further ones are like these.
  CommitRate times(std::uint64_t factor) const;

 private:
  bool bets_;
  std::uint64_t versions_ = 0;
  std::uint64_t committed_ = 0;
  std::uint64_t open_ = 0;
  BettedMean shares_;  // the share of commits of each run or version; used if bets_
};

}  // namespace hearsay::verdict
