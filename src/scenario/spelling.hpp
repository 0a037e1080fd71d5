#pragma once

// Values as people type them, where that has one meaning: "DROP", " 5", "true" in quotes, 1e6.

#include <vector>

#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// What a value may mean if its key does not take it as it is, the likeliest first. Texts lose the space at
/// their ends, then become numbers or truth values, then lower case. Arrays and tables change throughout.
std::vector<Node> other_spellings(const Node& node);

}  // namespace hearsay::scenario
