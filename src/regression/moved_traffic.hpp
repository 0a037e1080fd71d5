#pragma once

// Finds the kind of traffic that has changed most, and the phase of the run in which it did.

#include <optional>
#include <string_view>

#include "regression/change.hpp"
#include "regression/samples.hpp"

namespace hearsay::regression {

/// Returns the kind of traffic and the phase whose amount has grown most if `has_grown`, or else fallen most.
/// If `before` has no such breakdown, the largest amount in `now` counts as having grown most. `counted` is
/// the unit, such as "packets" (see `MetricSpec::counted`).
std::optional<TrafficPart> part_that_moved(const Samples& before, const Samples& now,
                                           std::string_view counted, bool has_grown);

}  // namespace hearsay::regression
