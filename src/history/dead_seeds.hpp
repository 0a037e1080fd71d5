#pragma once

#include <vector>

#include "history/history.hpp"

namespace hearsay::history {

/// Returns a hint for each node that cannot join the cluster because every chain of its seed nodes ends at a
/// dead node. A seed node is a peer that a node contacts in order to join. For each node that has started
/// during the run, `seeds` lists the peers that its command names.
std::vector<Hint> hints_on_dead_seeds(const std::vector<std::vector<NodeId>>& seeds, const History& history);

}  // namespace hearsay::history
