#pragma once

// The parts of `check` that make no run.

#include "questions/check.hpp"

namespace hearsay::questions {

/// Gives a scenario the results that it is compared with.
void attach(baseline::Block before, const CheckTerms& terms, Comparison& work);

/// The time in which a user's program ran: "virtual" or "real". Empty without a program.
std::string time_of(const measure::Outcome& outcome);

baseline::Block block_of(const Comparison& work, const measure::Outcome& outcome, const CheckTerms& terms);

/// Judges the runs so far. `error` is one part of the command's error. The check may make `most` runs, unless
/// it `is_cut_short`.
report::Check judged_check(const Comparison& work, measure::Outcome outcome, const CheckTerms& terms,
                           double error, std::uint32_t most, bool is_cut_short);

}  // namespace hearsay::questions
