// Completes a description whose nodes run in images, so that each later run needs no further look.
#pragma once

#include "discovery/services.hpp"
#include "runner/runner.hpp"

namespace hearsay::discovery {

/// One run without faults shows the jobs and the ports. If the description has no requests, it gets those of
/// a known server. `read` is what the tree says now.
CompletedDescription complete(runner::Runner& runner, CompletedDescription done,
                              const scenario::Scenario& read, const HasProgram& has_program);

}  // namespace hearsay::discovery
