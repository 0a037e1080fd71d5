#pragma once

// Tells the ledger what nodes learned, after the last read. So programs commit by the same rules as models.

#include "base/ids.hpp"
#include "base/time.hpp"
#include "engine/network.hpp"
#include "engine/observer.hpp"
#include "measure/ledger.hpp"
#include "measure/outcome.hpp"
#include "programs/event_log.hpp"
#include "programs/timeline.hpp"

namespace hearsay::programs {

/// What keeps the account of a run.
struct Books {
  const engine::Network& network;
  measure::Ledger& ledger;
  engine::Observer& observer;
  EventLog& events;
};

/// Ends a run at `end`. Tells the learnings to the ledger, the observer and the events, and returns what was
/// measured.
measure::Outcome outcome_of(const scenario::Scenario& scenario, const Spread& spread, const Books& books,
                            Tick end, bool interrupted, measure::Programs found);

}  // namespace hearsay::programs
