#pragma once

// Runs one seed: first the main run, then the follow-up runs that its result calls for. See follow_ups.hpp.

#include "gossip/engine/observer.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

/// Returns the outcome of the reported run, which may be a follow-up run that has replaced the main run. The
/// observer's events and the nodes' log files come from the same run. Throws what `run_once` throws.
metrics::Outcome run_seed(const scenario::Scenario& scenario, engine::Observer& observer, bool is_virtual);

}  // namespace hearsay::harness
