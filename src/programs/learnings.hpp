#pragma once

// Which node learned which version, and when, is known only after the last read.

#include "base/ids.hpp"
#include "base/time.hpp"
#include "measure/ledger.hpp"
#include "measure/outcome.hpp"
#include "programs/event_log.hpp"
#include "run/network.hpp"
#include "run/observer.hpp"
#include "workload/workload.hpp"

namespace hearsay::programs {

/// What keeps the account of a run.
struct Books {
  const run::Network& network;
  measure::Ledger& ledger;
  run::Observer& observer;
  EventLog& events;
};

/// Ends a run at `end`. Tells the learnings to the ledger, the observer and the events, and returns what was
/// measured.
measure::Outcome outcome_of(const scenario::Scenario& scenario, const workload::Spread& spread,
                            const Books& books, Tick end, bool interrupted, measure::Programs found);

}  // namespace hearsay::programs
