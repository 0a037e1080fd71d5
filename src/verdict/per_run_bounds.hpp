#pragma once

// Evaluates the expectations that are not on rates. They need no statistics: the bound is applied to each run
// separately, and the worst run decides.

#include <cstddef>
#include <optional>
#include <string>

#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::verdict {

/// Explains why some run of `outcome` has no version to evaluate.
std::string why_no_version(const metrics::Outcome& outcome);

std::string describe_empty_phase(const std::string& phase);

/// Returns the index of the run that decides the verdict on the expectation with index `expectation`. Returns
/// nothing for a rate, or if `outcome` comes from an old store without per-run values.
std::optional<std::size_t> worst_run(const scenario::Scenario& scenario, std::size_t expectation,
                                     const metrics::Outcome& outcome);

/// Evaluates the expectation with index `expectation`, which must not be on a rate, and fills in `evaluated`.
void evaluate_per_run_bound(const scenario::Scenario& scenario, std::size_t expectation,
                            const metrics::Outcome& outcome, ExpectationResult& evaluated);

}  // namespace hearsay::verdict
