#pragma once

#include <set>
#include <string>

#include "scenario/scenario.hpp"

namespace hearsay::cli {

/// Returns the scenario with the program of --against. If the command of a server has placeholders, one word
/// replaces only its program or its script. Anything else replaces the whole command. Throws InputError.
scenario::Scenario with_older_program(scenario::Scenario scenario, const std::string& against);

/// Returns the nodes of the groups whose command is the same in both scenarios.
std::set<NodeId> unchanged_nodes(const scenario::Scenario& newer, const scenario::Scenario& older);

}  // namespace hearsay::cli
