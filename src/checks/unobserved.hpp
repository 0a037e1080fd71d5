#pragma once

// A run must not pass on what Hearsay could not observe. A check calls these functions when it hits a limit
// of Hearsay, cannot read some output, or finds that the description leaves the result open.

#include <string>
#include <string_view>

#include "metrics/program_result.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// Makes the run inconclusive, unless it fails. `why` should name the key of the description that resolves
/// the problem. Only the first reason is kept.
void note_unobserved(metrics::ProgramResult& run_result, const std::string& why);

/// Marks `metric` as not evaluated. If a finding of that metric would fail the run, this also makes the run
/// inconclusive.
void note_unobserved(metrics::ProgramResult& run_result, const scenario::Scenario& scenario,
                     std::string_view metric, const std::string& why);

/// Whether the description says that a power loss may destroy acknowledged writes.
bool may_lose_unsynced_writes(const scenario::Scenario& scenario);

/// Makes the run inconclusive if a power loss has permanently destroyed a node or an acknowledged write, and
/// the description does not say whether that is acceptable. Call this after `apply_tolerances`.
void note_power_failure_damage(const scenario::Scenario& scenario, metrics::ProgramResult& run_result);

}  // namespace hearsay::checks
