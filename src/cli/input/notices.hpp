#pragma once

#include "scenario/scenario.hpp"

namespace hearsay::cli {

/// Tells on stderr what is valid in a scenario, but probably does not do what its author expects. Each notice
/// comes once in a command.
void print_notices(const scenario::Scenario& scenario);

/// The same for the command of a server that has no description yet.
void print_notices_on_command(const std::string& command);

}  // namespace hearsay::cli
