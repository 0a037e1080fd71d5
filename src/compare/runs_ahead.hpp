#pragma once

// `check` looks at one scenario after the other, and each look may change what comes next. So that no worker
// waits, this makes the runs of the likely next looks ahead. A wrong guess only wastes runs, so the result
// does not depend on the number of workers.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "compare/check.hpp"

namespace hearsay::compare {

/// The runs of one scenario from `first` until before `end`.
struct PlannedStage {
  std::size_t job;
  scenario::Scenario scenario;
  std::uint32_t first;
  std::uint32_t end;
};

/// Gets the runs of one look. Returns whether the later looks are still wanted.
using StageCallback = std::function<bool(std::size_t stage, std::vector<runner::Runs> runs)>;

/// Gives the runs of all looks to the workers together. A look ends early with a storm or an error.
void run_ahead(runner::Runner& runner, const std::vector<CheckJob>& all,
               const std::vector<PlannedStage>& stages, runner::WorkPlan& plan, const StageCallback& take);

}  // namespace hearsay::compare
