#pragma once

// Finds the passing run that is most similar to a failing one, so that a report can compare their logs.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "metrics/run_log.hpp"
#include "runner/runner.hpp"
#include "testgen/minimize.hpp"
#include "verdict/failure.hpp"

namespace hearsay::triage {

struct PassingRun {
  std::string change;  ///< How it differs from the failing run, such as "without any fault".
  std::shared_ptr<const metrics::RunLog> run_log;
  Tick end;
};

/// Returns a run that has the same writes at the same times as the failing one, and no failure at all. It
/// first shortens a step to a length at which shrinking saw the run pass (from `thresholds`), and then
/// removes each single step. If none of these runs passes, it removes all steps, and restores as many as it
/// can. Once the budget `work` is spent, it tries only the fault-free run. `outcome` must have a run log.
std::optional<PassingRun> nearest_passing(runner::Runner& runner, const scenario::Scenario& failing,
                                          const metrics::Outcome& outcome, const verdict::Failure& failure,
                                          const std::vector<testgen::Threshold>& thresholds,
                                          std::uint64_t work);

}  // namespace hearsay::triage
