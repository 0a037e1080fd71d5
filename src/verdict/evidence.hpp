#pragma once

// Checks that the faults really acted as configured. If they did not, a result cannot pass, even if all of
// its expectations hold.

#include <string>
#include <vector>

#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::verdict {

/// Adds a reason for an inconclusive verdict to `evaluation` for each fault that never hit. A fault is exempt
/// if it is configured to do nothing, or has `optional = true`. If all faults have hit, it still adds a
/// reason if a partition or a drop was never active while a write to a program was in flight.
void add_faults_without_hit(const scenario::Scenario& scenario, const metrics::Outcome& outcome,
                            ScenarioResult& evaluation);

/// A self-check of Hearsay. Returns one sentence for each fault with independent random draws whose number of
/// hits contradicts its configured probability (p < 10^-9). Only a bug in Hearsay explains that.
std::vector<std::string> faults_with_implausible_hits(const metrics::Outcome& outcome);

}  // namespace hearsay::verdict
