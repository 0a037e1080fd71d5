#pragma once

// Completes a description whose nodes run in images, so that each later run needs no further look.

#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::cli {

/// Gets each image, and pins its id. Then one run without faults shows the jobs and the ports. If the
/// description has no requests, it gets those of a known server. `read` is what the tree says now. Throws
/// CannotRun.
void complete_images(scenario::Table& tree, const scenario::Scenario& read);

}  // namespace hearsay::cli
