#pragma once

// Judges expectations that are not on rates. Each run is judged, and the worst one counts.

#include <cstddef>
#include <optional>
#include <string>

#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::verdict {

/// Why a run of `outcome` has no version to judge.
std::string why_no_version(const metrics::Outcome& outcome);

std::string nothing_during(const std::string& phase);

/// Returns the run that the verdict on an expectation tells of. Returns nothing for a rate, or if the outcome
/// has no facts of single runs.
std::optional<std::size_t> worst_run(const scenario::Scenario& scenario, std::size_t expectation,
                                     const metrics::Outcome& outcome);

/// Judges an expectation that is not on a rate, and fills in `evaluated`.
void evaluate_per_run_bound(const scenario::Scenario& scenario, std::size_t expectation,
                            const metrics::Outcome& outcome, ExpectationResult& evaluated);

}  // namespace hearsay::verdict
