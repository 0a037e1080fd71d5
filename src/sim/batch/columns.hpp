#pragma once

// The accelerator: it simulates `push` among very many nodes, some twenty times as fast as the engine in
// src/gossip/engine, and with the same result. No other code needs to know that it exists.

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
