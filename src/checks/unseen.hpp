#pragma once

// What Hearsay did not see is no pass. Each check that meets a limit of Hearsay, output that cannot be read,
// or a description that leaves the answer open, says so here.

#include <string>
#include <string_view>

#include "metrics/program_result.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// Makes the run inconclusive, unless it fails. `why` names the key that decides. The first reason stays.
void note_unseen(metrics::ProgramResult& found, const std::string& why);

/// Marks a metric as not judged. That makes the run inconclusive if a finding of it would fail the run.
void note_unseen(metrics::ProgramResult& found, const scenario::Scenario& scenario, std::string_view metric,
                 const std::string& why);

/// Whether the description says that a loss of power may take acknowledged writes.
bool may_lose_unsynced_writes(const scenario::Scenario& scenario);

/// Call this after the excuses. If a loss of power has taken a write from all nodes, only the description can
/// say whether that may happen.
void note_blackout(const scenario::Scenario& scenario, metrics::ProgramResult& found);

}  // namespace hearsay::checks
