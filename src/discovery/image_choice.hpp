// Decides which image each container runs.
#pragma once

#include "discovery/services.hpp"

namespace hearsay::discovery {

/// Builds or gets each image, and writes its id and its healthcheck into the tree. A caveat names each image
/// that may be old. Throws CannotRun.
CompletedDescription with_images(scenario::Table tree, const scenario::Scenario& read);

/// `read` must outlive the result.
HasProgram programs_of_images(const scenario::Scenario& read);

}  // namespace hearsay::discovery
