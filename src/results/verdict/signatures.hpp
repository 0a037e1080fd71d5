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

/// A failure that no run of `before` has is never a pass. A crash or the like gets a change that is worse at
/// once. The change of any other one becomes `unsure`, unless it is worse. Without signatures, only counts
/// are known.
void add_new_failures(const Figures& before, const scenario::Scenario& scenario, const measure::Outcome& now,
                      std::vector<Change>& all);

}  // namespace hearsay::verdict
