#pragma once

// Some invariants can hold only while enough of the cluster is left. For example, Raft elects a leader only
// with a quorum. The keys `needs_all`, `needs_any` and `needs_quorum` of an invariant state such
// preconditions.

#include <optional>
#include <string>

#include "history/history.hpp"

namespace hearsay::history {

/// Returns why `invariant` need not hold on `node` now, or nothing if it must hold.
std::optional<std::string> why_waived(const scenario::RequestSpec& invariant, NodeId node,
                                      const scenario::Scenario& scenario, const History& history);

}  // namespace hearsay::history
