#pragma once

// Runs one seed, and answers the questions that the finished run leaves open: see follow_ups.hpp.

#include "gossip/engine/observer.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

/// The observer, and the logs of nodes, get the run whose outcome this returns. Throws what `run_once`
/// throws.
metrics::Outcome run_seed(const scenario::Scenario& scenario, engine::Observer& observer, bool is_virtual);

}  // namespace hearsay::harness
