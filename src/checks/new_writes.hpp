#pragma once

// Checks that the new writes arrive, which clients make after the faults and the final read.
// evaluation/shortfall.hpp has the rule.

#include <set>

#include "checks/check.hpp"

namespace hearsay::checks {

/// Returns the nodes whose new writes the run should wait for. It leaves out the nodes whose problems already
/// have a finding or a tolerance.
std::set<NodeId> nodes_to_await(const Context& context);

}  // namespace hearsay::checks
