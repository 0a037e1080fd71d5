#pragma once

// Speculative execution for `check`. That command evaluates one stage (batch of runs) of one scenario at a
// time, and each result may change what comes next. To keep all workers busy, the runs of the likely next
// stages start early. A wrong guess only wastes runs, so the result does not depend on the number of workers.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "compare/check.hpp"

namespace hearsay::compare {

/// The runs of one job with the indices [`first`, `end`).
struct PlannedStage {
  std::size_t job;
  scenario::Scenario scenario;
  std::uint32_t first;
  std::uint32_t end;
};

/// Receives the runs of one stage. Returns whether the later stages are still wanted.
using StageCallback = std::function<bool(std::size_t stage, std::vector<runner::Runs> runs)>;

/// Submits the runs of all stages to the workers together, and passes each stage's results to `take`, in
/// order. An error, or a run that is ended for excessive traffic, ends its stage early and cancels the later
/// ones.
void run_ahead(runner::Runner& runner, const std::vector<CheckJob>& all,
               const std::vector<PlannedStage>& stages, runner::WorkPlan& plan, const StageCallback& take);

}  // namespace hearsay::compare
