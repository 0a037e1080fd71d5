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

/// Tests whether each failure and warning needs the faults that it names, and whether a symptom needs any
/// fault at all. If not, the finding takes its kind, advice and text from its counterpart in the control run.
///
/// It skips the failures in `RunLimits::seen`, and the warnings in `RunLimits::confirmed_causes`. If
/// `RunLimits::wanted` is set, it tests only that failure.
void verify_causes(const scenario::Scenario& scenario, const RunWithoutFaults& run_without,
                   metrics::ProgramResult& run_result);

}  // namespace hearsay::checks
