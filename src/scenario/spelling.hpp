#pragma once

// Normalizes values whose spelling is wrong but unambiguous, such as "DROP", " 5", "true" in quotes, or 1e6
// for an integer.

#include <vector>

#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Returns the alternatives to try if `node` is invalid as written, the most likely first. The steps are
/// cumulative: strings are trimmed, then converted to numbers or booleans, and then put in lower case. Arrays
/// and tables are converted recursively.
std::vector<Node> other_spellings(const Node& node);

}  // namespace hearsay::scenario
