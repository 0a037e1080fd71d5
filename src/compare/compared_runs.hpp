#pragma once

// Changes a scenario so that its runs can be compared with other runs.

#include <string>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::compare {

/// Lets the runs of servers last until their traffic after the load is counted, unless the scenario says how
/// long to watch. Returns the settings that do the same.
std::vector<std::string> watch_traffic(scenario::Scenario& scenario);

/// Gives each run of a server its own age, unless the scenario decides that, or the program makes its own
/// messages. So the phase of a timer averages out, and its period shows. An outage from 0s on is meant for a
/// cluster that has just started, and so decides the age too. Adds the setting that does the same.
void vary_ages(scenario::Scenario& scenario, std::vector<std::string>& settings);

}  // namespace hearsay::compare
