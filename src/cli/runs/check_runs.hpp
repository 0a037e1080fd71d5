#pragma once

// Makes the runs of `hearsay check`, and reports them. Both functions return the exit code.

#include <string>
#include <vector>

#include "cli/runs/check_advice.hpp"

namespace hearsay::cli {

int run_check(const std::vector<compare::CheckJob>& all, const CheckOptions& options);

/// Writes the baseline only if each scenario has a sound result.
int run_update(const std::vector<compare::CheckJob>& all, const CheckOptions& options);

/// Says that the baseline lacks a scenario.
std::string why_not_in_baseline(const compare::CheckJob& work, const CheckOptions& options);

}  // namespace hearsay::cli
