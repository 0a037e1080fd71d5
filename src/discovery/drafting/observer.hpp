#pragma once

// Runs three nodes of an unknown server, to find the requests for its description.

#include <functional>

#include "discovery/drafting/initial_probe.hpp"
#include "discovery/drafting/suggestions.hpp"

namespace hearsay::drafting {

/// Kills one node twice, asks the paths that servers of HTTP often have, and tries some usual ways to write.
/// `seen` is the second look at these programs.
Suggestions suggest_requests(const scenario::ProgramConfig& programs, const InitialProbe& seen,
                             const std::function<bool()>& is_interrupted);

}  // namespace hearsay::drafting
