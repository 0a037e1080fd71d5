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

/// A scenario with containers can pass only if some request checks them. For a known server, that must be a
/// request for members or data. If there is no such request, returns a message that says what to add to the
/// description.
std::optional<std::string> why_nothing_is_checked(const scenario::Scenario& scenario);

}  // namespace hearsay::verdict
