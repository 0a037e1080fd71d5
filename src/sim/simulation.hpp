#pragma once

// The simulated world: virtual time, one thread, and the same events for the same scenario on every machine.

#include "gossip/engine/observer.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::sim {

/// Runs a scenario in this world. If the scenario names no latency, a message takes 1 ms. Several threads may
/// run scenarios at the same time. Each run calls its observer on its own thread.
metrics::Outcome run(const scenario::Scenario& scenario, engine::Observer& observer);

/// The same, but always by the engine for all protocols, never by the accelerator. This is slower.
metrics::Outcome run_event_by_event(const scenario::Scenario& scenario, engine::Observer& observer);

}  // namespace hearsay::sim
