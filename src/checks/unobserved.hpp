#pragma once

// What Hearsay did not see is no pass. Each check that meets a limit of Hearsay, output that cannot be read,
// or a description that leaves the answer open, says so here.

#include <string>
#include <string_view>

#include "metrics/program_result.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// Makes the run inconclusive, unless it fails. `why` names the key that decides. The first reason stays.
void note_unobserved(metrics::ProgramResult& run_result, const std::string& why);

/// Marks a metric as not judged. That makes the run inconclusive if a finding of it would fail the run.
void note_unobserved(metrics::ProgramResult& run_result, const scenario::Scenario& scenario,
                     std::string_view metric, const std::string& why);

/// Whether the description says that a loss of power may take acknowledged writes.
bool may_lose_unsynced_writes(const scenario::Scenario& scenario);

/// Makes the run inconclusive if a power failure has permanently destroyed a node or an acknowledged write,
/// and the description does not say whether that is acceptable. Call it after `apply_excuses`.
void note_power_failure_damage(const scenario::Scenario& scenario, metrics::ProgramResult& run_result);

}  // namespace hearsay::checks
