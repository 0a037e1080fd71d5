#pragma once

// The world of the user's own programs. Each node is a process that speaks Maelstrom's protocol. Every
// message goes through Hearsay, so the network is a queue and needs no ports. Time is virtual where that is
// possible (supervisor.hpp says how), else real.

#include "measure/outcome.hpp"
#include "run/observer.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::programs {

/// Runs a scenario that has [nodes]. Throws CannotRun if a program does not answer "init". Servers have a
/// world of their own: see servers/servers.hpp.
measure::Outcome run(const scenario::Scenario& scenario, run::Observer& observer);

}  // namespace hearsay::programs
