// Completes a description whose nodes run in container images, so that later runs need no discovery.
#pragma once

#include "discovery/services.hpp"
#include "runner/runner.hpp"

namespace hearsay::discovery {

/// Runs the containers without faults to find their ports, and which of them are one-off jobs, and adds that
/// to `done`. If the description has no requests, it gets those of a known server that the containers run.
/// `read` is the scenario parsed from `done.tree`. If the containers cannot run, the result has a `refusal`.
CompletedDescription complete(runner::Runner& runner, CompletedDescription done,
                              const scenario::Scenario& read, const HasProgram& has_program);

}  // namespace hearsay::discovery
