#pragma once

// The simulated world: virtual time, one thread, and the same events for the same scenario on every machine.

#include "gossip/engine/observer.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::sim {

/// Simulates a scenario. If the scenario names no latency, a message takes 1 ms. Several threads may run
/// scenarios at the same time. Each run calls its observer on its own thread.
metrics::Outcome run(const scenario::Scenario& scenario, engine::Observer& observer);

/// Like `run`, but always processes one event at a time with `engine::Engine`. `run` uses the faster batch
/// simulator in sim/batch where it can. The result is the same, but may take longer.
metrics::Outcome run_event_by_event(const scenario::Scenario& scenario, engine::Observer& observer);

}  // namespace hearsay::sim
