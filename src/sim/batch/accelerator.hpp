#pragma once

// The accelerator: it simulates the protocol `push` in very large clusters, about twenty times as fast as the
// engine in src/gossip/engine, and with exactly the same result. Only `sim::run` needs to know that it
// exists.

#include <optional>

#include "gossip/engine/network.hpp"
#include "gossip/engine/observer.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::batch {

/// Runs a scenario. Returns nothing, and does nothing, if the accelerator does not support the scenario.
std::optional<metrics::Outcome> run(const scenario::Scenario& scenario, const engine::WorldTraits& world,
                                    engine::Observer& observer);

}  // namespace hearsay::batch
