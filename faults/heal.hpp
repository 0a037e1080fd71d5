#pragma once

// Works out from a scenario, before it runs, when its faults heal, and which of them never do.

#include <optional>

#include "base/time.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::faults {

/// The time span of all faults that heal.
struct Outage {
  Tick begins;  ///< When the first of these faults opens.
  Tick heals;   ///< When the last of these faults has healed.
};

/// Returns the time span of the faults that heal, or nothing if none does. A fault has healed when its window
/// has closed, and the nodes that it took down are up again. A fault does not heal if it stays open to the
/// end, repeats, or never restarts its nodes.
std::optional<Outage> outage(const scenario::Scenario& scenario);

/// Whether the fault has an effect throughout its window (see `is_lasting`), and that window stays open to
/// the end of the run or repeats.
bool has_no_end(const scenario::Fault& fault);

/// Whether the fault pauses some node or cuts it off from others, either at `at` or periodically.
bool still_cuts_off(const scenario::Fault& fault, const scenario::Scenario& scenario, Tick at);

/// Whether the fault is steady: a property of the network, like a constant 5% loss. It has no end time, and
/// the cluster can still work under it. Bounds on the recovery time do not wait for a steady fault to end.
///
/// There is one exception. A `settle` step ends a round and all its faults. If such a round has only mild
/// faults without an end time, they are not steady, because the round would otherwise have no fault to
/// recover from.
bool is_steady(const scenario::Fault& fault, const scenario::Scenario& scenario);

}  // namespace hearsay::faults
