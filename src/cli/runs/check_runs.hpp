#pragma once

// Makes the runs of `hearsay check`, and reports their results. `run_check` and `run_update` return the exit
// code.

#include <string>
#include <vector>

#include "cli/runs/check_advice.hpp"

namespace hearsay::cli {

int run_check(const std::vector<compare::CheckJob>& all, const CheckOptions& options);

/// Implements --update. Writes the baseline only if every scenario has a result that is fit to be a baseline.
int run_update(const std::vector<compare::CheckJob>& all, const CheckOptions& options);

/// Returns the error message for a scenario that is missing from the baseline.
std::string why_not_in_baseline(const compare::CheckJob& work, const CheckOptions& options);

}  // namespace hearsay::cli
