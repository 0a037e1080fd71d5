#pragma once

// The world of the user's own programs. Each node is a process, and every message goes through Hearsay, so no
// real port opens. Time is virtual where that is possible (host/supervisor.hpp says how), else real.

#include "gossip/engine/observer.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

/// Runs a scenario that has [nodes]. Throws CannotRun if the cluster does not form, or if the description
/// does not fit the program.
metrics::Outcome run(const scenario::Scenario& scenario, engine::Observer& observer);

}  // namespace hearsay::harness
