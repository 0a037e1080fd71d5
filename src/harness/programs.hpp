#pragma once

// The entry point for running the user's programs. Each node is a process, and every message passes through
// Hearsay, so no real port is opened. Time is virtual where possible (see host/supervisor.hpp), and real
// otherwise. README.md has an overview of this module.

#include "gossip/engine/observer.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

/// Runs one seed of a scenario that has [nodes]. Throws `CannotRun` if the cluster does not form, or if the
/// description does not match the program.
metrics::Outcome run(const scenario::Scenario& scenario, engine::Observer& observer);

}  // namespace hearsay::harness
