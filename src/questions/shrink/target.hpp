#pragma once

// Which failure must remain while a scenario changes.

#include <optional>
#include <vector>

#include "results/verdict/failure.hpp"

namespace hearsay::questions {

/// The failure of a run that is worth shrinking or explaining: the bug with this signature, or else the
/// gravest new one, or else a known one. One run cannot decide a rate, so a lost or a slow version stands for
/// it. If no expectation is broken, a lost version or a mistake of a program will do. Nothing if there is
/// none.
std::optional<verdict::Failure> target_of(const scenario::Scenario& scenario, const measure::Outcome& outcome,
                                          const std::string& signature = "");

/// What a scenario must expect to fail by this failure, and to allow what the old one allowed.
std::vector<scenario::Expectation> expectations_for(const verdict::Failure& target,
                                                    const scenario::Scenario& scenario);

}  // namespace hearsay::questions
