#pragma once

// Runs three nodes of an unknown server, to find the requests for its description.

#include <functional>

#include "discovery/drafting/initial_probe.hpp"
#include "discovery/drafting/suggestions.hpp"

namespace hearsay::drafting {

/// Runs three nodes through the phases of `ObservationPhase`: kills one node twice, polls common HTTP paths,
/// and tries common ways to write. Returns the requests that the observations suggest. `seen` is the result
/// of `second_probe` for `programs`.
Suggestions suggest_requests(const scenario::ProgramConfig& programs, const InitialProbe& seen,
                             const std::function<bool()>& is_interrupted);

}  // namespace hearsay::drafting
