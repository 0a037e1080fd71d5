#pragma once

// The setup and the end of a run. The engine shares these functions with the batch simulator in
// src/sim/batch, and with src/harness.

#include "gossip/engine/network.hpp"
#include "gossip/engine/observer.hpp"
#include "metrics/commit_counter.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::engine {

metrics::CommitCounter make_commit_counter(const scenario::Scenario& scenario);

/// Returns when all faults have healed. Returns `kNever` if none heals, or if the scenario expects neither
/// recovery nor convergence.
Tick heal_time_of(const scenario::Scenario& scenario);

Progress progress_of(const metrics::CommitCounter& commit_counter, Tick now, Tick end);

/// Ends a run at `now`, and returns what was measured.
metrics::Outcome finish(const scenario::Scenario& scenario, const Network& network,
                        metrics::CommitCounter& commit_counter, Tick now, bool interrupted);

}  // namespace hearsay::engine
