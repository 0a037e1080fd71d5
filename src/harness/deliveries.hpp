#pragma once

// After the final read, replays a run's deliveries (a node has learned a version) into the commit counter. So
// the user's programs are measured by the same commit rules as the built-in nodes.

#include "base/time.hpp"
#include "gossip/engine/network.hpp"
#include "gossip/engine/observer.hpp"
#include "harness/event_log.hpp"
#include "harness/timeline.hpp"
#include "metrics/commit_counter.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::harness {

/// The objects that collect the counts and events of a run.
struct RunAccounts {
  const engine::Network& network;
  metrics::CommitCounter& commit_counter;
  engine::Observer& observer;
  EventLog& events;
};

/// Replays the events of `spread` up to `end` into the commit counter, the observer and the event log, and
/// returns the resulting metrics.
metrics::Outcome outcome_of(const scenario::Scenario& scenario, const VersionHistory& spread,
                            const RunAccounts& accounts, Tick end, bool interrupted,
                            metrics::ProgramResult run_result);

/// Corrects `versions`, the per-write records in the result of `outcome_of`, once the findings are final. A
/// write that a finding reports as missing counts as lost, even if it had committed earlier. Any other
/// uncommitted write is removed if `is_unobserved` is true at its version index, which means that the nodes
/// that are missing it need not or cannot show it.
void apply_findings(std::span<const metrics::Finding> findings, const std::vector<bool>& is_unobserved,
                    std::vector<metrics::VersionRecord>& versions);

}  // namespace hearsay::harness
