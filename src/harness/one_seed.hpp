#pragma once

// The runs of one seed. Reads that measure latency may also make a program converge. So the timed run gives
// the metrics, and a run without those reads must pass, too. The first failure in virtual time is repeated.

#include "gossip/engine/observer.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

struct RunMode {
  bool is_virtual;
  bool is_alone = false;  ///< no other seed runs now, so the runs of this one may go side by side
};

/// The observer, and the logs of nodes, get the run whose outcome this returns. Throws what `run_once`
/// throws.
metrics::Outcome run_seed(const scenario::Scenario& scenario, engine::Observer& observer, RunMode setting);

}  // namespace hearsay::harness
