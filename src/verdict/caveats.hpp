// Caveats: sentences that are shown next to a verdict on containers, and say what the verdict does not cover.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::verdict {

/// Returns the caveats that follow from the description of the nodes, and so apply to any faults and
/// workload.
std::vector<std::string> caveats_of_nodes(const scenario::Scenario& scenario);

/// Returns a message that says what to add to the description, if the nodes are containers and no request
/// checks that they work. Such a scenario cannot pass. For a known server, the request must read members or
/// data. For other servers, an invariant is enough.
std::optional<std::string> why_nothing_is_checked(const scenario::Scenario& scenario);

}  // namespace hearsay::verdict
