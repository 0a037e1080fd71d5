#pragma once

// Verifies the causes that findings name: a fault is to blame only if the run without it has no such finding.

#include <functional>
#include <set>

#include "checks/judging/same_failure.hpp"
#include "metrics/outcome.hpp"
#include "metrics/search_hint.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// Runs the same seed without these faults.
using RunWithoutFaults = std::function<const ControlResult&(const std::set<FaultId>& faults)>;

/// Tests whether each failure and warning needs the faults that it names, and whether a symptom needs any. If
/// not, the finding gets the kind, the advice and the words of the one in the run without them. A generated
/// run tests no failure that the search has seen, and no warning whose cause has held before.
void verify_causes(const scenario::Scenario& scenario, metrics::HintSource& memory,
                   const RunWithoutFaults& run_without, metrics::ProgramResult& found);

}  // namespace hearsay::checks
