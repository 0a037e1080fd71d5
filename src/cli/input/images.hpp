// The scenario reader's hook for descriptions with container images.
#pragma once

#include <string>

#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::cli {

/// Pins the images in `tree`, completes it with `discovery::complete`, and prints the notices. The result is
/// cached for the process. `read` is the scenario parsed from `tree`. Returns the caveats for the verdict.
/// Throws `CannotRun`.
std::vector<std::string> complete_images(scenario::Table& tree, const scenario::Scenario& read);

/// Prints a sentence to standard error, unless it was printed before.
void print_once(const std::string& sentence);

}  // namespace hearsay::cli
