#pragma once

// Which node learned which version, and when, is known only after the last read.

#include "base/ids.hpp"
#include "base/time.hpp"
#include "history/history.hpp"
#include "measure/ledger.hpp"
#include "measure/outcome.hpp"
#include "programs/event_log.hpp"
#include "run/network.hpp"
#include "run/observer.hpp"

namespace hearsay::programs {

/// A node came to serve a version.
struct Learning {
  Tick at;  ///< when a read showed that
  Slot slot;
  NodeId node;
  NodeId from;        ///< kInitiator: a client told it. `node`: nobody saw who did. It is a hint
  Tick earliest = 0;  ///< the node did not serve the version before this

  friend auto operator<=>(const Learning&, const Learning&) = default;
};

/// What a workload saw of versions. It is empty if the workload has none.
struct Spread {
  std::vector<Learning> learnings = {};  ///< in order of time
  std::vector<bool> acknowledged = {};   ///< by slot; nobody judges the other versions
  std::vector<NodeId> entries = {};      ///< by slot: the node that a client asked
  bool share_fate = false;               ///< versions travel together, so they are not independent
};

/// Only versions that a node serves in the end count as learned.
Spread spread_of(const scenario::Scenario& scenario, const history::History& history);

/// What keeps the account of a run.
struct Books {
  const run::Network& network;
  measure::Ledger& ledger;
  run::Observer& observer;
  EventLog& events;
};

/// Ends a run at `end`. Tells the learnings to the ledger, the observer and the events, and returns what was
/// measured.
measure::Outcome outcome_of(const scenario::Scenario& scenario, const Spread& spread, const Books& books,
                            Tick end, bool interrupted, measure::Programs found);

}  // namespace hearsay::programs
