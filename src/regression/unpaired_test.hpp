#pragma once

// The statistical test for programs. Any change to a program changes what a seed does, so the old and the new
// runs are treated as independent samples.
//
// Each value in the baseline is tried as a threshold. Fisher's exact test compares the number of old runs
// above the threshold with the number of new runs that exceed it by the metric's margin (the smallest factor
// that matters). The smallest of these p-values is the score. Being a minimum, it is not itself the
// probability of a false alarm. `hearsay-study programs` measures the error rates that the limits on the
// score give.

#include <algorithm>
#include <cstdint>

#include "regression/metrics.hpp"

namespace hearsay::regression {

/// Fisher's exact test, one-sided: the probability that at least `bad_now` of all bad runs are new ones by
/// chance. `before` and `now` are the numbers of runs.
double p_value(std::size_t bad_before, std::size_t before, std::size_t bad_now, std::size_t now);

/// A command's allowed probability of a false regression is divided into equal shares. A scenario that runs
/// programs gets this many shares, however many metrics it has.
inline constexpr std::size_t kPartsOfProgram = 10;

/// A comparison adds runs in stages. These are the default number of runs per side in the first stage, and
/// the maximum after the last.
inline constexpr std::uint32_t kFirstRuns = 50;
inline constexpr std::uint32_t kMaxRuns = 200;

/// Returns the score: the smallest p-value over all thresholds. A new run must exceed a threshold by the
/// factor `margin`.
double score_of(RunValues before, RunValues now, double margin = 1);

class UnpairedTest {
 public:
  /// `error` is one share of the command's false-alarm probability. Both sides have at least `runs` runs. If
  /// `stops_before` is not 0, it is the planned size of the first stage, but a scenario stops with fewer runs
  /// unless there is a hint (`Strength::hint`) of a regression. Weaker evidence then counts as a hint, since
  /// few runs can show little.
  UnpairedTest(double error, std::size_t runs, std::size_t stops_before = 0);

  /// Tests one metric. An unchanged program repeats the old runs exactly, and always passes.
  TestStatistics weigh(const ComparedMetric& metric) const;

  /// The numbers of old and new runs.
  using Runs = std::pair<std::size_t, std::size_t>;
  /// Returns the smallest share of runs that a change must make worse than all old runs, so that 95% of
  /// commands would not pass. `first` and `last` are the sizes of the first and the last stage.
  double visible_share(Runs first, Runs last) const;

 private:
  double limit_of_hint(Runs runs) const;
  Strength loss_in(double score, const RunValues& before, const RunValues& now, double margin) const;
  std::uint64_t runs_to_prove(double score, Runs runs) const;
  bool needs_more_old_runs(const RunValues& before, const RunValues& now, double margin,
                           bool has_alarm) const;

  std::size_t stops_before_;
  /// The highest score that is `significant`.
  double significant_limit_;
  /// The highest score that is `likely`.
  double likely_limit_;
  /// The highest p-value that is `likely` for the number of outliers: new runs that are several times worse
  /// than the worst old run.
  double likely_outlier_limit_;
  /// The highest score that is a `hint`.
  double base_hint_limit_;
};

/// Returns the total runs of the next stage, for a scenario that still hints at a regression after `runs`.
inline std::uint32_t runs_after_hint(std::uint32_t runs) { return runs + std::max(runs / 2, 1U); }

/// Returns the number of runs to recommend if `runs` have left a comparison undecided.
inline std::uint64_t more_runs_than(std::uint64_t runs) {
  return runs < kFirstRuns / 3 ? kFirstRuns : std::max<std::uint64_t>(kMaxRuns, 4 * runs);
}

/// Returns how many runs per scenario a command's budget allows, from `kFirstRuns` to `kMaxRuns`. `work` is
/// the total work of one run of each scenario or row.
std::uint32_t affordable_runs(std::uint64_t work);

}  // namespace hearsay::regression
