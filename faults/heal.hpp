#pragma once

#include <optional>

#include "base/time.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::faults {

struct Outage {
  Tick begins;  ///< when the first fault that heals opens
  Tick heals;   ///< when the last one has healed
};

/// A fault has healed when its window has closed, and the nodes it took down are up again. A fault that stays
/// open to the end, repeats, or never restarts its nodes does not heal. Returns nothing if no fault heals.
std::optional<Outage> outage(const scenario::Scenario& scenario);

/// Whether a fault that lasts stays open to the end, or opens again and again.
bool has_no_end(const scenario::Fault& fault);

/// Whether a fault pauses some node or cuts it off from others, either at `at` or again and again.
bool still_cuts_off(const scenario::Fault& fault, const scenario::Scenario& scenario, Tick at);

/// Whether a fault is part of the network: it is open until the recovery period, and leaves the cluster able
/// to work. Bounds on recovery do not wait for its end, unless a `settle` ends it and its round has no other
/// fault.
bool is_steady(const scenario::Fault& fault, const scenario::Scenario& scenario);

}  // namespace hearsay::faults
