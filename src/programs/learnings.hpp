#pragma once

// Which node learned which version, and when, is known only after the last read.

#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "measure/ledger.hpp"
#include "programs/event_log.hpp"
#include "run/observer.hpp"
#include "workload/workload.hpp"

namespace hearsay::programs {

struct Healing {
  Tick at;      ///< when all faults have healed; kNever: not needed
  Tick end;     ///< of the run
  Slot before;  ///< how many versions had been published by then
};

/// Tells the learnings, which are in order of time, to the ledger, the observer and the events.
void tell_learnings(const std::vector<workload::Learning>& learnings, Healing healing,
                    measure::Ledger& ledger, run::Observer& observer, EventLog& events);

}  // namespace hearsay::programs
