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

/// Whether the fault is a lasting one (see `is_lasting`) that stays open to the end of the run, or repeats.
bool has_no_end(const scenario::Fault& fault);

/// Whether the fault pauses some node or cuts it off from others, either at `at` or periodically.
bool still_cuts_off(const scenario::Fault& fault, const scenario::Scenario& scenario, Tick at);

/// Whether the fault counts as a property of the network, like a constant 5% loss: it has no end time, and
/// the cluster can still work under it. Bounds on the recovery time do not wait for a steady fault to end.
///
/// A fault is not steady if a `settle` ends it, and all faults of that round are equally endless and mild.
bool is_steady(const scenario::Fault& fault, const scenario::Scenario& scenario);

}  // namespace hearsay::faults
