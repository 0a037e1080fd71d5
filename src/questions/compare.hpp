#pragma once

// Measures the rows of a comparison whose runs are expensive: those of programs, and of live nodes.
//
// All rows get the same seeds. After each number of runs in kLooks, the rows are judged, and the work stops
// unless some row seems to differ and is still undecided. Each look gets an equal part of the allowed chance
// of a false alarm, so stopping early cannot raise that chance.

#include <array>
#include <cstdint>
#include <exception>
#include <functional>
#include <optional>
#include <vector>

#include "questions/variant.hpp"
#include "results/verdict/change.hpp"
#include "runner/runner.hpp"

namespace hearsay::questions {

/// Fewer runs than the first look has could show no significant difference.
inline constexpr std::array<std::uint32_t, 3> kLooks = {24, 48, 96};

/// The budget of all rows together. If it does not reach the first look, each row gets one run.
inline constexpr std::uint32_t kMostComparedRuns = 400;
inline constexpr Duration kMostRealTime = 15 * kMinute;

struct ComparePlan {
  std::size_t reference = 0;
  double error = verdict::kFalseAlarm;
  /// Hears that `made` runs of each row were not enough, and that each row will get `next` in all.
  std::function<void(std::uint32_t made, std::uint32_t next)> goes_on = {};
};

/// Returns the merged runs of each row. The work ends at an interruption, or when a run throws.
std::vector<runner::Runs> run_until_decided(runner::Runner& runner, const std::vector<Variant>& rows,
                                            const ComparePlan& plan,
                                            runner::Listener& listener = runner::nobody());

}  // namespace hearsay::questions
