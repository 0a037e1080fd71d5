#pragma once

// The world of the user's own programs. Each node is a process, and every message goes through Hearsay, so no
// real port opens. Time is virtual where that is possible (programs/host/supervisor.hpp says how), else real.

#include "engine/observer.hpp"
#include "measure/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::programs {

/// Runs a scenario that has [nodes]. Throws CannotRun if the cluster does not form, or if the description
/// does not fit the program.
measure::Outcome run(const scenario::Scenario& scenario, engine::Observer& observer);

}  // namespace hearsay::programs
