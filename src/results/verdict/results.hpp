// The results of each run of programs, as rows: every figure in the table of checks, and every signature.
// Baselines and comparisons take all of them.
#pragma once

#include <string>
#include <vector>

#include "results/verdict/change.hpp"

namespace hearsay::verdict {

/// Fills `named`, `findings` and `slowest`.
void add_results(const measure::Outcome& outcome, Figures& figures);

/// Returns the crashes of each run. It is empty if they are not known.
const Figures::Row& crashes_of(const Figures& figures);

/// Names the results of `now` that `before` lacks.
std::vector<std::string> lacking_results(const Figures& before, const measure::Outcome& now);

}  // namespace hearsay::verdict
