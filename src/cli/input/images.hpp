// Called by the scenario reader for a description whose nodes run in container images, to fill in what the
// description leaves open.
#pragma once

#include <string>

#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::cli {

/// Adds to the TOML `tree` the exact id of each image, and the ports and requests that `discovery::complete`
/// finds by running the containers. Prints what was found. The result is cached for the process. `read` is
/// the scenario parsed from `tree`. Returns the warnings to show beside the verdict, such as an outdated
/// image. Throws `CannotRun`.
std::vector<std::string> complete_images(scenario::Table& tree, const scenario::Scenario& read);

/// Prints a sentence to standard error, unless it was printed before.
void print_once(const std::string& sentence);

}  // namespace hearsay::cli
