#pragma once

// Verifies the causes that findings name. A finding is attributed to a fault only if a control run without
// that fault has no similar finding.

#include <functional>
#include <set>
#include <string>

#include "checks/evaluation/same_failure.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// Returns the text of `finding` without the faults that it names, for use while that attribution is
/// untested.
std::string without_attribution(const metrics::Finding& finding);

/// Runs the same seed without `faults`, as a control run.
using RunWithoutFaults = std::function<const ControlResult&(const std::set<FaultId>& faults)>;

/// Runs control runs to test whether each failure and warning needs the faults that it names, and whether a
/// symptom needs any fault at all. If a control run shows the same symptom without those faults, the finding
/// takes its kind, advice and text from the finding of the control run.
///
/// It skips the failures that earlier runs have shown (`RunLimits::seen`), and the warnings whose cause they
/// have confirmed (`RunLimits::confirmed_causes`). If the run only tries to reproduce one failure
/// (`RunLimits::wanted`), only that failure is tested.
void verify_causes(const scenario::Scenario& scenario, const RunWithoutFaults& run_without,
                   metrics::ProgramResult& run_result);

}  // namespace hearsay::checks
