#pragma once

// Measures the rows of a comparison.
//
// All rows get the same seeds, and take turns. So a machine that gets busy slows all of them, and an
// interruption leaves them equally many runs.

#include <cstdint>
#include <functional>
#include <vector>

#include "compare/variant.hpp"
#include "regression/change.hpp"
#include "runner/runner.hpp"

namespace hearsay::compare {

inline constexpr std::size_t kStages = 3;

/// The runs of each row at the first look. A gate on programs begins with regression::kFirstRuns.
inline constexpr std::uint32_t kFirstStageRuns = 24;

/// The budget of all rows together. A gate on programs has that of regression::affordable_runs.
inline constexpr std::uint32_t kMaxComparedRuns = 400;
inline constexpr Duration kMaxRealTime = 15 * kMinute;

struct ComparePlan {
  std::size_t reference = 0;
  double error = regression::kFalseAlarm;
  bool has_gate = false;

  /// Hears that `completed` runs were not enough, and that the undecided rows will get up to `next` in all.
  std::function<void(std::uint32_t completed, std::uint32_t next)> on_more_runs = {};
};

/// Returns the merged runs of each row. After the first look, a row that needs more runs doubles them, and
/// the reference keeps up with it. The work ends at an interruption, or when a run throws.
std::vector<runner::Runs> run_until_decided(runner::Runner& runner, const std::vector<Variant>& variants,
                                            const ComparePlan& plan,
                                            runner::Listener& listener = runner::nobody());

/// Gives each row so many runs. If a run throws, its row and the later ones are left out.
std::vector<runner::Runs> run_equally_often(runner::Runner& runner, const std::vector<Variant>& variants,
                                            std::uint32_t runs,
                                            runner::Listener& listener = runner::nobody());

}  // namespace hearsay::compare
