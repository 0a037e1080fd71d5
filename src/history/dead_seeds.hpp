#pragma once

#include <vector>

#include "history/history.hpp"

namespace hearsay::history {

/// Finds the nodes that cannot join, since each chain of their seeds ends at a dead node. For each node that
/// has started during the run, `seeds` has those that its command names.
std::vector<Hint> hints_on_dead_seeds(const std::vector<std::vector<NodeId>>& seeds, const History& history);

}  // namespace hearsay::history
