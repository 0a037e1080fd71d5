#pragma once

// Checks that the faults really acted as configured. If they did not, a result cannot pass, even if all of
// its expectations hold.

#include <string>
#include <vector>

#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::verdict {

/// Adds an inconclusive reason to `evaluation` for each fault that never hit, unless the fault is off or
/// optional. If there is no such fault, but the faults affected no write of a program, adds a reason for
/// that.
void add_faults_without_hit(const scenario::Scenario& scenario, const metrics::Outcome& outcome,
                            ScenarioResult& evaluation);

/// A self-check of Hearsay. Returns one sentence for each fault with independent random draws whose number of
/// hits contradicts its configured probability (p < 10^-9). Only a bug in Hearsay explains that.
std::vector<std::string> faults_with_implausible_hits(const metrics::Outcome& outcome);

}  // namespace hearsay::verdict
