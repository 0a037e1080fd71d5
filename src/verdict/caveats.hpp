// What a verdict on containers does not cover.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::verdict {

/// Returns those that also hold with other faults and writes.
std::vector<std::string> caveats_of_nodes(const scenario::Scenario& scenario);

/// Containers do not pass unless some request checks them. For a known server, that must be one for members
/// or data. Returns what to add, if anything is missing.
std::optional<std::string> why_nothing_is_checked(const scenario::Scenario& scenario);

}  // namespace hearsay::verdict
