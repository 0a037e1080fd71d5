#pragma once

// Verifies the causes that findings name: a fault is to blame only if the run without it has no such finding.

#include <functional>
#include <set>
#include <vector>

#include "measure/finding.hpp"
#include "measure/memory.hpp"
#include "programs/checks/same_failure.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// Runs the same seed without these faults.
using RunWithoutFaults = std::function<const ControlResult&(const std::set<Fate>& faults)>;

/// Tests whether each failure needs the faults that it names, and whether a symptom needs any. If not, the
/// failure gets the kind, the advice and the words of the one in the run without them. A drawn run does not
/// test a failure that the search has seen.
void verify_causes(const scenario::Scenario& scenario, measure::Memory& memory,
                   const RunWithoutFaults& run_without, std::vector<measure::Finding>& findings);

}  // namespace hearsay::checks
