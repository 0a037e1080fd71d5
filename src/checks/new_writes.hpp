#pragma once

// New writes arrive: after the faults, clients repeat the workload. evaluation/shortfall.hpp has the rule.

#include <set>

#include "checks/check.hpp"

namespace hearsay::checks {

/// Returns the nodes whose last writes are worth waiting for. It leaves out a node whose trouble has a
/// finding or an excuse already.
std::set<NodeId> nodes_to_await(const Context& context);

}  // namespace hearsay::checks
