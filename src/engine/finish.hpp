#pragma once

// What every engine needs at the beginning and at the end of a run.

#include "engine/network.hpp"
#include "engine/observer.hpp"
#include "measure/ledger.hpp"
#include "measure/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::engine {

measure::Ledger make_ledger(const scenario::Scenario& scenario);

/// When all faults have healed, if the scenario asks for recovery or convergence; else kNever.
Tick heal_of(const scenario::Scenario& scenario);

Progress progress_of(const measure::Ledger& ledger, Tick now, Tick end);

/// Ends a run at `now`, and returns what was measured.
measure::Outcome finish(const scenario::Scenario& scenario, const Network& network, measure::Ledger& ledger,
                        Tick now, bool interrupted);

}  // namespace hearsay::engine
