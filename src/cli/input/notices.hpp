#pragma once

#include "scenario/scenario.hpp"

namespace hearsay::cli {

/// Prints notices to stderr about parts of a scenario that are valid, but probably do not do what the author
/// expects. Each notice is printed only once.
void print_notices(const scenario::Scenario& scenario);

/// Like `print_notices`, for the command of a server that has no description yet.
void print_notices_on_command(const std::string& command);

}  // namespace hearsay::cli
