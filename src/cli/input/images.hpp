// Completes a description with images while it is read, and prints what that has shown.
#pragma once

#include <string>

#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::cli {

/// `read` is what the tree says now. Returns the caveats. Throws CannotRun.
std::vector<std::string> complete_images(scenario::Table& tree, const scenario::Scenario& read);

/// Prints a sentence to standard error, unless it was printed before.
void print_once(const std::string& sentence);

}  // namespace hearsay::cli
