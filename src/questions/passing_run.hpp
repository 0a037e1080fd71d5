#pragma once

// Finds the run that passes and is most like one that fails.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "measure/journal.hpp"
#include "results/verdict/failure.hpp"
#include "runner/runner.hpp"
#include "search/minimize.hpp"

namespace hearsay::questions {

struct PassingRun {
  std::string change;  ///< how it differs: "without any fault"
  std::shared_ptr<const measure::Journal> journal;
  Tick end;
};

/// Returns a run that has the same writes at the same times as the failing one, and no failure at all. It
/// tries a step as short as a threshold allows, and then leaves out each single step. If none of these
/// passes, it leaves out all steps, and puts back as many as it can. The outcome must have a journal. After
/// `work` steps, it only tries the run without any fault.
std::optional<PassingRun> nearest_passing(runner::Runner& runner, const scenario::Scenario& failing,
                                          const measure::Outcome& outcome, const verdict::Failure& failure,
                                          const std::vector<search::Threshold>& thresholds,
                                          std::uint64_t work);

}  // namespace hearsay::questions
