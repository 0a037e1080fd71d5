#pragma once

// Keeps random node selections disjoint where an overlap makes no sense: the two sides of a partition, and
// the nodes of two join faults.

#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// Fills in `avoids`, the nodes that a random draw should not pick, in the selectors of `faults`. This
/// applies to each `RandomGroup` (a named set of random nodes), and to each join fault that picks its nodes
/// at random. A `RandomGroup` avoids the same nodes in every fault that names it, so that it has the same
/// members everywhere.
void make_draws_disjoint(std::vector<Fault>& faults);

}  // namespace hearsay::scenario
