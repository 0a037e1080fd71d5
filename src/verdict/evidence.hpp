#pragma once

// Reasons why a result cannot pass, whatever its expectations say.

#include <string>
#include <vector>

#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::verdict {

/// Adds a reason for each fault that never hit, unless it is off or optional.
void add_faults_without_hit(const scenario::Scenario& scenario, const metrics::Outcome& outcome,
                            ScenarioResult& evaluation);

/// One sentence for each fault with independent draws whose number of hits cannot be chance: it has a
/// probability below 10^-9. Only a bug explains that.
std::vector<std::string> faults_off_their_chance(const metrics::Outcome& outcome);

}  // namespace hearsay::verdict
