#pragma once

// Verifies the causes that findings name: a fault is to blame only if the run without it has no such finding.

#include <functional>
#include <set>
#include <string>

#include "checks/evaluation/same_failure.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// What a finding says while its blame is untested.
std::string without_attribution(const metrics::Finding& finding);

/// Runs the same seed without these faults.
using RunWithoutFaults = std::function<const ControlResult&(const std::set<FaultId>& faults)>;

/// Tests whether each failure and warning needs the faults that it names, and whether a symptom needs any. If
/// not, the finding gets the kind, the advice and the words of the one in the run without them. It tests
/// no failure that the limits have seen, and no warning whose cause they uphold. If they want one failure, it
/// tests no other.
void verify_causes(const scenario::Scenario& scenario, const RunWithoutFaults& run_without,
                   metrics::ProgramResult& run_result);

}  // namespace hearsay::checks
