#pragma once

#include <set>
#include <string>

#include "scenario/scenario.hpp"

namespace hearsay::cli {

/// Returns the scenario with the program that --against names. A single word replaces only the program or the
/// script in the command. Anything longer replaces the whole command. Throws `InputError`.
scenario::Scenario with_older_program(scenario::Scenario scenario, const std::string& against);

/// Returns two lines with the commands of both builds.
std::string lines_on_commands(const scenario::Scenario& older, const scenario::Scenario& newer);

/// Whether --against names the same program as the newer scenario, with the same arguments.
bool runs_the_same(const scenario::Scenario& older, const scenario::Scenario& newer,
                   const std::string& against);

/// Returns the nodes that --against does not affect: those of each [[nodes.group]] table that has its own
/// command, if that command is the same in both scenarios.
std::set<NodeId> unchanged_nodes(const scenario::Scenario& newer, const scenario::Scenario& older);

}  // namespace hearsay::cli
