#pragma once

#include <set>
#include <string>

#include "scenario/scenario.hpp"

namespace hearsay::cli {

/// Returns the scenario with the program of --against. One word replaces only the program or
/// the script. Anything else replaces the whole command. Throws InputError.
scenario::Scenario with_older_program(scenario::Scenario scenario, const std::string& against);

/// Returns two lines with the commands of both builds.
std::string lines_on_commands(const scenario::Scenario& older, const scenario::Scenario& newer);

/// Whether the program of --against is the newer one, with the same arguments.
bool runs_the_same(const scenario::Scenario& older, const scenario::Scenario& newer,
                   const std::string& against);

/// Returns the nodes of the groups whose command is the same in both scenarios.
std::set<NodeId> unchanged_nodes(const scenario::Scenario& newer, const scenario::Scenario& older);

}  // namespace hearsay::cli
