#pragma once

// The world of the user's servers: programs that use sockets. Each node is a machine on a virtual network,
// and time is always virtual.

#include "measure/outcome.hpp"
#include "run/observer.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::programs {

/// Runs a scenario whose [nodes] describes a server. Throws CannotRun if the description does not fit the
/// server, or if virtual time is not possible.
measure::Outcome run_servers(const scenario::Scenario& scenario, run::Observer& observer);

}  // namespace hearsay::programs
