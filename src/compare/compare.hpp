#pragma once

// Runs the rows of `hearsay compare`, each of which is one variant of a scenario.
//
// All rows get the same seeds, and their runs are interleaved. So a busy machine slows all rows equally, and
// an interruption leaves them with equal numbers of runs.

#include <cstdint>
#include <functional>
#include <vector>

#include "compare/variant.hpp"
#include "regression/change.hpp"
#include "runner/runner.hpp"

namespace hearsay::compare {

inline constexpr std::size_t kStages = 3;

/// Runs are made in stages, and the rows are compared after each. This is the number of runs of each row in
/// the first stage. With `--gate`, programs begin with `regression::kFirstRuns` instead.
inline constexpr std::uint32_t kFirstStageRuns = 24;

/// The maximum runs of all rows together. With `--gate`, programs use `regression::affordable_runs` instead.
inline constexpr std::uint32_t kMaxComparedRuns = 400;
inline constexpr Duration kMaxRealTime = 15 * kMinute;

struct ComparePlan {
  std::size_t reference = 0;
  double error = regression::kFalseAlarm;
  bool has_gate = false;

  /// Called when `completed` runs were not enough, and the undecided rows will get up to `next` in total.
  std::function<void(std::uint32_t completed, std::uint32_t next)> on_more_runs = {};
};

/// Returns the merged runs of each row. After each stage, an undecided row doubles its runs, and its
/// reference row gets as many. Stops at an interruption, or when a run throws.
std::vector<runner::Runs> run_until_decided(runner::Runner& runner, const std::vector<Variant>& variants,
                                            const ComparePlan& plan,
                                            runner::Listener& listener = runner::nobody());

/// Gives each row `runs` runs. If a run throws, its row and the later ones get no further runs, and the later
/// ones have no result.
std::vector<runner::Runs> run_equally_often(runner::Runner& runner, const std::vector<Variant>& variants,
                                            std::uint32_t runs,
                                            runner::Listener& listener = runner::nobody());

}  // namespace hearsay::compare
