// Decides which image each container runs.
#pragma once

#include "discovery/services.hpp"

namespace hearsay::discovery {

/// Builds or pulls each image, and writes into `tree` its healthcheck and its exact id, so that later runs
/// use the same image. Adds a warning to `caveats` for each image that may be out of date. `read` is the
/// scenario parsed from `tree`. Throws `CannotRun`.
CompletedDescription with_images(scenario::Table tree, const scenario::Scenario& read);

/// Returns a function that checks whether a node's image contains a program. `read` must outlive that
/// function.
HasProgram programs_of_images(const scenario::Scenario& read);

}  // namespace hearsay::discovery
