// Completes a description whose nodes run in container images: it observes the containers once, and writes
// their ports and requests into the description, so that later runs need not find them again.
#pragma once

#include "discovery/services.hpp"
#include "runner/runner.hpp"

namespace hearsay::discovery {

/// Runs the containers without faults, and adds to `done` their ports, and which of them are jobs that exit
/// when finished instead of servers. If the description has no requests, it gets those of a known server that
/// the containers run. `read` is the scenario parsed from `done.tree`. If the containers cannot run, the
/// result's `refusal` says why.
CompletedDescription complete(runner::Runner& runner, CompletedDescription done,
                              const scenario::Scenario& read, const HasProgram& has_program);

}  // namespace hearsay::discovery
