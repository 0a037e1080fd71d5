#pragma once

// Adjusts a scenario so that its runs can be compared with other runs.

#include <string>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::compare {

/// Makes runs of servers last long enough to measure their traffic after the load, unless the scenario sets
/// `clients.watch` itself. Returns the equivalent `--set` settings.
std::vector<std::string> watch_traffic(scenario::Scenario& scenario);

/// Gives each run of a server a random age (the cluster's uptime before time 0), so that the phases of timers
/// average out. Adds the equivalent `--set` setting to `settings`. It changes nothing if the scenario sets an
/// age or an exact seed, runs in real time, or tests a cold start with an outage at 0s, or if the program
/// generates its own writes.
void vary_ages(scenario::Scenario& scenario, std::vector<std::string>& settings);

}  // namespace hearsay::compare
