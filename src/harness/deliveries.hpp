#pragma once

// Tells the commit counter what nodes learned, after the last read. So programs commit by the same rules as
// models.

#include "base/time.hpp"
#include "gossip/engine/network.hpp"
#include "gossip/engine/observer.hpp"
#include "harness/event_log.hpp"
#include "harness/timeline.hpp"
#include "metrics/commit_counter.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::harness {

/// What keeps the account of a run.
struct RunAccounts {
  const engine::Network& network;
  metrics::CommitCounter& commit_counter;
  engine::Observer& observer;
  EventLog& events;
};

/// Ends a run at `end`. Tells the learnings to the commit counter, the observer and the events, and returns
/// what was measured.
metrics::Outcome outcome_of(const scenario::Scenario& scenario, const VersionHistory& spread,
                            const RunAccounts& books, Tick end, bool interrupted,
                            metrics::ProgramResult run_result);

/// Makes the records of `outcome_of` final. A write that nodes lack in the end is lost, also if it had
/// reached all of them before. Any other that `is_unobserved` counts only if it has committed.
void apply_findings(std::span<const metrics::Finding> findings, const std::vector<bool>& is_unobserved,
                    std::vector<metrics::VersionRecord>& versions);

}  // namespace hearsay::harness
