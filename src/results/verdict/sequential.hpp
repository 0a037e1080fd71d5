#pragma once

// The rule that decides whether a metric of a program got worse. docs/ci.md states it for users.
//
// Each value of the baseline is a threshold. Fisher's exact test compares the old runs above it with the new
// runs that exceed it by the margin. The least of these p-values is a score, and not a rate of false alarms.
// `hearsay-study programs` measures the rates that its limits give.

#include <algorithm>
#include <cstdint>
#include <vector>

#include "results/verdict/change.hpp"

namespace hearsay::verdict {

/// A scenario of programs takes so many parts of the error of a command, however many metrics it has.
inline constexpr std::size_t kPartsOfProgram = 10;

/// The runs of the first look, and of the last one.
inline constexpr std::uint32_t kFirstRuns = 50;
inline constexpr std::uint32_t kMostRuns = 200;

/// One metric of each run that has judged it. More is worse.
struct Samples {
  std::vector<double> before = {};
  std::vector<double> now = {};
  double margin = 1;  ///< A new run must exceed a threshold by this factor.
};

/// Returns the least p-value over all thresholds.
double score_of(Samples samples);

class SequentialRule {
 public:
  /// `error` is one part of the command's error. Both sides have at least `runs`.
  SequentialRule(double error, std::size_t runs);

  /// Sets `worse`, `unsure` and `is_suspect`. A suspect change asks for more runs.
  void judge(const Samples& samples, Change& change) const;

  /// A change that makes this share of the runs worse than all earlier ones is no pass in 19 of 20 commands.
  /// The pairs have the runs of both sides at the first look, and at the last one.
  using Runs = std::pair<std::size_t, std::size_t>;
  double visible_share(Runs first, Runs last) const;

 private:
  double fails_;
  double doubts_;
  double doubts_outliers_;
  double suspects_;
};

/// Returns the runs to advise if so many have not decided.
inline std::uint64_t more_runs_than(std::uint64_t runs) {
  return runs < kFirstRuns / 3 ? kFirstRuns : std::max<std::uint64_t>(kMostRuns, 4 * runs);
}

/// Returns how many runs the budget of a command pays for, from kFirstRuns to kMostRuns. `work` counts the
/// steps of one run of each scenario or row.
std::uint32_t affordable_runs(std::uint64_t work);

}  // namespace hearsay::verdict
