#pragma once

// The two sides of a partition share no node, and neither do two joins. So a random draw avoids its opposite.

#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// Tells each random group, and each random join, which nodes to avoid. A group avoids them in all faults, so
/// that it has the same nodes everywhere.
void keep_draws_apart(std::vector<Fault>& faults);

}  // namespace hearsay::scenario
