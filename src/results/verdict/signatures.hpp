#pragma once

// Some bugs need no statistics: a crash, a hang, a detector's report, a forbidden line and an assertion. One
// run proves them.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "results/verdict/change.hpp"

namespace hearsay::verdict {

/// Returns in how many runs each such bug came, by its signature.
std::map<std::string, std::uint64_t> count_signatures(const measure::Programs& found);

/// Returns each such bug that fails a run now, and that no run had before. Of figures without signatures,
/// only those can tell in which no run had any bug of that kind.
std::vector<Change> new_signatures(const Figures& before, const scenario::Scenario& scenario,
                                   const measure::Outcome& now);

}  // namespace hearsay::verdict
