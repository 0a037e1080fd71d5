#pragma once

// What every engine needs at the beginning and at the end of a run.

#include "gossip/engine/network.hpp"
#include "gossip/engine/observer.hpp"
#include "metrics/commit_counter.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::engine {

metrics::CommitCounter make_commit_counter(const scenario::Scenario& scenario);

/// When all faults have healed, if the scenario asks for recovery or convergence; else kNever.
Tick heal_of(const scenario::Scenario& scenario);

Progress progress_of(const metrics::CommitCounter& commit_counter, Tick now, Tick end);

/// Ends a run at `now`, and returns what was measured.
metrics::Outcome finish(const scenario::Scenario& scenario, const Network& network,
                        metrics::CommitCounter& commit_counter, Tick now, bool interrupted);

}  // namespace hearsay::engine
