#pragma once

// Which failure must remain while a scenario changes.

#include <memory>
#include <optional>
#include <vector>

#include "verdict/failure.hpp"

namespace hearsay::triage {

/// The failure of a run that is worth shrinking or explaining: the bug with this signature, or else the
/// gravest new one, or else a known one. One run cannot decide a rate, so a lost or a slow version stands for
/// it. If no expectation is broken, a lost version or a mistake of a program will do. Nothing if there is
/// none.
std::optional<verdict::Failure> target_of(const scenario::Scenario& scenario, const metrics::Outcome& outcome,
                                          const std::string& signature = "");

/// Returns an outcome that other expectations can judge. It has neither `run_values` nor a run log.
std::shared_ptr<const metrics::Outcome> bare_copy_of(metrics::Outcome outcome);

/// What a scenario must expect to fail by this failure, and to allow what the old one allowed.
std::vector<scenario::Expectation> expectations_for(const verdict::Failure& target,
                                                    const scenario::Scenario& scenario);

}  // namespace hearsay::triage
