#pragma once

// The one place that applies excuses. An excused finding becomes a warning that names its excuse.

#include <functional>
#include <span>
#include <vector>

#include "checks/evaluation/same_failure.hpp"
#include "history/tolerances.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// The excuses that explain a finding together. Empty if it lies outside of their scopes.
std::vector<const history::Tolerance*> tolerances_for(const metrics::Finding& finding,
                                                      std::span<const history::Tolerance> tolerances);

/// Leaves `is_repairable` set only where it takes the excuse of a power loss away. Nobody need repair a node
/// if a lost write is no failure.
void limit_repairs(const scenario::Scenario& scenario, std::span<const history::Tolerance> tolerances,
                   std::span<metrics::Finding> findings);

/// Names a finding for scenario::RunLimits: by its signature, and by the kind of the likeliest excuse that
/// explains it.
std::string control_key_for(const metrics::Finding& finding, std::span<const history::Tolerance> tolerances);

/// Runs the same seed without these excuses.
using RunWithout = std::function<const ControlResult&(std::span<const history::Tolerance> tolerances)>;

/// Excuses each finding that lies in the scope of excuses, unless a run without them has one like it.
/// It tests no excuse that the limits uphold. If they want one failure, it asks only about that.
void apply_tolerances(const scenario::Scenario& scenario, std::span<const history::Tolerance> tolerances,
                      const RunWithout& run_without, metrics::ProgramResult& run_result);

}  // namespace hearsay::checks
