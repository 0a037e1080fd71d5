#pragma once

// Which node learned which version, and when, is known only after the last read.

#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "measure/ledger.hpp"
#include "measure/outcome.hpp"
#include "programs/event_log.hpp"
#include "run/observer.hpp"
#include "workload/workload.hpp"

namespace hearsay::programs {

/// Tells the learnings to the ledger, the observer and the events. The faults healed at `healed`; kNever: not
/// needed. The run ends at `end`.
void tell_learnings(const workload::Spread& spread, Tick healed, Tick end, measure::Ledger& ledger,
                    run::Observer& observer, EventLog& events);

/// A read shows only that a node learned a version some time since its last read. So this gives each version
/// the earliest time at which it may have committed within `deadline`. Returns the most by which a latency
/// may be too long.
Duration add_doubt(const workload::Spread& spread, Duration deadline,
                   std::vector<measure::VersionRecord>& versions);

}  // namespace hearsay::programs
