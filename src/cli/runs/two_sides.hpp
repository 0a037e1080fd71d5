#pragma once

// Sets up the two builds that `check` compares. With --against, the older one is a checkout, a command, or
// another Hearsay executable.

#include <string>
#include <vector>

#include "cli/runs/check_advice.hpp"

namespace hearsay::cli {

/// Adjusts a scenario for `check`. Its runs last long enough to measure the traffic after the load. Each run
/// also gets a random uptime of the cluster before time 0, so that the phases of the program's timers average
/// out. Returns the equivalent --set values.
std::vector<std::string> prepare_for_check(scenario::Scenario& scenario);

/// Returns a copy of the jobs, set up to be compared with the build of --against. Throws `InputError`.
std::vector<compare::CheckJob> work_against(std::vector<compare::CheckJob> all, const CheckOptions& options);

/// Prints each distinct pair of an older and a newer command.
void print_commands(const std::vector<compare::CheckJob>& all, const CheckOptions& options);

}  // namespace hearsay::cli
