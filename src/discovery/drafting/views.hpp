#pragma once

// Finds requests for `members` that return a node's complete membership view, either in one log line or in a
// JSON response.

#include <optional>
#include <vector>

#include "discovery/drafting/observed.hpp"

namespace hearsay::drafting {

/// Both functions look at a run of three nodes in which one node was killed. Each returns a request with
/// which the two other nodes list all their peers before the kill, and list each other but not the killed
/// node after it. It returns nothing if there is no such request.
std::optional<scenario::RequestSpec> view_in_lines(const std::vector<NodeOutput>& lines,
                                                   const NodeNaming& naming);
std::optional<scenario::RequestSpec> view_in_responses(const PolledRequest& polled, const NodeNaming& naming);

}  // namespace hearsay::drafting
