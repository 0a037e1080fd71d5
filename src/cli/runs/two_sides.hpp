#pragma once

// Sets up both sides of `check`. With --against, the older one is a checkout, a command or another hearsay.

#include <string>
#include <vector>

#include "cli/runs/check_advice.hpp"

namespace hearsay::cli {

/// Adds to a scenario what `check` needs of its runs. Returns that as settings.
std::vector<std::string> prepare_for_check(scenario::Scenario& scenario);

/// Returns the same scenarios, to be compared with --against. Throws InputError.
std::vector<compare::CheckJob> work_against(std::vector<compare::CheckJob> all, const CheckOptions& options);

/// Prints each different pair of an older and a newer command.
void print_commands(const std::vector<compare::CheckJob>& all, const CheckOptions& options);

}  // namespace hearsay::cli
