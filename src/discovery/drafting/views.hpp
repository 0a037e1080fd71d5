#pragma once

// Finds requests for `members` that give the whole view of a node: one line of a log, or an answer in JSON.

#include <optional>
#include <vector>

#include "discovery/drafting/observed.hpp"

namespace hearsay::drafting {

/// With each of these requests, the survivors list all other nodes that are up at the end of each phase, and
/// none that is down.
std::optional<scenario::RequestSpec> view_in_lines(const std::vector<NodeOutput>& lines,
                                                   const NodeNaming& naming);
std::optional<scenario::RequestSpec> view_in_responses(const PolledRequest& polled, const NodeNaming& naming);

}  // namespace hearsay::drafting
