#pragma once

// A cluster can keep some promises only while enough of it is left. For example, Raft elects a leader only
// with a quorum.

#include <optional>
#include <string>

#include "history/history.hpp"

namespace hearsay::history {

/// Returns why the invariant need not hold on this node now, or nothing if it must.
std::optional<std::string> why_waived(const scenario::RequestSpec& invariant, NodeId node,
                                      const scenario::Scenario& scenario, const History& history);

}  // namespace hearsay::history
