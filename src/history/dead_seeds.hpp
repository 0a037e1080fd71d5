#pragma once

#include <vector>

#include "history/history.hpp"

namespace hearsay::history {

/// Returns a `Hint` event for each node that cannot join the cluster because its seed nodes are dead, or
/// depend only on dead seed nodes themselves. A seed node is a peer that a node contacts in order to join.
/// For each node that has started during the run, `seeds` lists the peers that its command line names.
std::vector<Hint> hints_on_dead_seeds(const std::vector<std::vector<NodeId>>& seeds, const History& history);

}  // namespace hearsay::history
