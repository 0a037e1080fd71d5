#pragma once

// Chooses the target: the failure that must persist while a scenario is shrunk or varied.

#include <memory>
#include <optional>
#include <vector>

#include "verdict/failure.hpp"

namespace hearsay::triage {

/// Returns the run's failure that is worth shrinking or explaining: the bug with this signature, or else the
/// most severe new bug, or else a known one. One run cannot decide a bound on a rate, such as `commit_rate >=
/// 99%`, so a lost or slow version counts as the failure instead. If no expectation is violated, any lost
/// version, or any violation of a check by a program, qualifies. Empty if there is none.
std::optional<verdict::Failure> target_of(const scenario::Scenario& scenario, const metrics::Outcome& outcome,
                                          const std::string& signature = "");

/// Returns a copy of an outcome without the run log, and without `run_values`, which were computed for the
/// scenario's own expectations. The copy can be evaluated against other expectations.
std::shared_ptr<const metrics::Outcome> bare_copy_of(metrics::Outcome outcome);

/// Returns the expectations that a variant of `scenario` needs in order to fail on `target`, and to allow
/// what `scenario` allows. Default expectations are omitted.
std::vector<scenario::Expectation> expectations_for(const verdict::Failure& target,
                                                    const scenario::Scenario& scenario);

}  // namespace hearsay::triage
