#pragma once

// The only place that applies tolerances. A tolerated finding becomes a warning that names the fault which
// explains it.

#include <functional>
#include <span>
#include <vector>

#include "checks/evaluation/same_failure.hpp"
#include "history/tolerances.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// Returns the tolerances that together explain `finding`. The result is empty if they do not cover it.
std::vector<const history::Tolerance*> tolerances_for(const metrics::Finding& finding,
                                                      std::span<const history::Tolerance> tolerances);

/// Decides which findings keep `scope.is_repairable`. That flag says that a running peer has the missing
/// data, so that the tolerance for a power loss does not apply. A finding keeps the flag only if it would be
/// tolerated without the flag, and is not tolerated with it. If a lost write is no failure in this scenario,
/// no finding keeps it, since peers then need not repair a node.
void limit_repairs(const scenario::Scenario& scenario, std::span<const history::Tolerance> tolerances,
                   std::span<metrics::Finding> findings);

/// Returns the key under which `scenario::RunLimits` remembers `finding` for later runs. It is the signature
/// without the parts that follow-up runs add (`stem_of`), plus the cause of the likeliest tolerance that
/// explains the finding.
std::string control_key_for(const metrics::Finding& finding, std::span<const history::Tolerance> tolerances);

/// Runs the same seed without the faults behind `tolerances`, as a control run.
using RunWithout = std::function<const ControlResult&(std::span<const history::Tolerance> tolerances)>;

/// Turns each finding that tolerances explain into a warning, unless a control run without their faults shows
/// a similar finding. The control run is skipped for a tolerance that earlier runs have confirmed
/// (`RunLimits::confirmed_causes`). If the run only tries to reproduce one failure (`RunLimits::wanted`),
/// only that failure gets a control run.
void apply_tolerances(const scenario::Scenario& scenario, std::span<const history::Tolerance> tolerances,
                      const RunWithout& run_without, metrics::ProgramResult& run_result);

}  // namespace hearsay::checks
