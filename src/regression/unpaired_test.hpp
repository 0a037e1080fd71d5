#pragma once

// The test for programs. Any change to a program gives a seed another run, so the sides are two groups.
//
// Each value of the baseline is a threshold. Fisher's exact test compares the old runs above it with the new
// runs that exceed it by the margin. The least of these p-values is a score, and not a rate of false alarms.
// `hearsay-study programs` measures the rates that its limits give.

#include <algorithm>
#include <cstdint>

#include "regression/metrics.hpp"

namespace hearsay::regression {

/// Fisher's exact test, one-sided: the probability that so many of all bad runs are new ones.
double p_value(std::size_t bad_before, std::size_t before, std::size_t bad_now, std::size_t now);

/// A scenario of programs takes so many parts of the error of a command, however many metrics it has.
inline constexpr std::size_t kPartsOfProgram = 10;

/// The runs of the first look, and of the last one.
inline constexpr std::uint32_t kFirstRuns = 50;
inline constexpr std::uint32_t kMaxRuns = 200;

/// Returns the least p-value over all thresholds. A new run must exceed a threshold by the factor `margin`.
double score_of(RunValues before, RunValues now, double margin = 1);

class UnpairedTest {
 public:
  /// `error` is one part of the command's error. Both sides have at least `runs`. Unless `stops_before` is 0,
  /// the runs may end before so many first runs. Then less counts as a hint, since few runs can show little.
  UnpairedTest(double error, std::size_t runs, std::size_t stops_before = 0);

  /// An unchanged program repeats the old runs.
  TestStatistics weigh(const ComparedMetric& metric) const;

  /// A change that makes this share of the runs worse than all earlier ones is no pass in 19 of 20 commands.
  /// The pairs have the runs of both sides at the first look, and at the last one.
  using Runs = std::pair<std::size_t, std::size_t>;
  double visible_share(Runs first, Runs last) const;

 private:
  double limit_of_hint(Runs runs) const;
  Strength loss_in(double score, const RunValues& before, const RunValues& now, double margin) const;
  std::uint64_t runs_to_prove(double score, Runs runs) const;
  bool needs_more_old_runs(const RunValues& before, const RunValues& now, double margin,
                           bool has_alarm) const;

  std::size_t stops_before_;
  double fails_;
  double doubts_;
  double doubts_outliers_;
  double suspects_;
};

/// A comparison of two builds begins with so many runs of each.
inline std::uint32_t few_runs(std::uint32_t first) { return std::min(first, std::max(first / 3, 2U)); }

/// While a scenario shows a hint, it goes from so many runs to the returned number.
inline std::uint32_t runs_after_hint(std::uint32_t runs) { return runs + std::max(runs / 2, 1U); }

/// Returns the runs to advise if so many have not decided.
inline std::uint64_t more_runs_than(std::uint64_t runs) {
  return runs < kFirstRuns / 3 ? kFirstRuns : std::max<std::uint64_t>(kMaxRuns, 4 * runs);
}

/// Returns how many runs the budget of a command pays for, from kFirstRuns to kMaxRuns. `work` counts the
/// steps of one run of each scenario or row.
std::uint32_t affordable_runs(std::uint64_t work);

}  // namespace hearsay::regression
