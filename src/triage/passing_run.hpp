#pragma once

// Finds the run that passes and is most like one that fails.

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
  std::string change;  ///< how it differs: "without any fault"
  std::shared_ptr<const metrics::RunLog> run_log;
  Tick end;
};

/// Returns a run that has the same writes at the same times as the failing one, and no failure at all. It
/// tries a step as short as a threshold allows, and then leaves out each single step. If none of these
/// passes, it leaves out all steps, and puts back as many as it can. The outcome must have a run log. After
/// `work` steps, it only tries the run without any fault.
std::optional<PassingRun> nearest_passing(runner::Runner& runner, const scenario::Scenario& failing,
                                          const metrics::Outcome& outcome, const verdict::Failure& failure,
                                          const std::vector<testgen::Threshold>& thresholds,
                                          std::uint64_t work);

}  // namespace hearsay::triage
