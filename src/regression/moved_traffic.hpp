#pragma once

// Finds the kind of traffic that has changed most, and the phase of the run in which it did.

#include <optional>
#include <string_view>

#include "regression/change.hpp"
#include "regression/samples.hpp"

namespace hearsay::regression {

/// Returns the part of the traffic that has grown most if `has_grown`, or else fallen most. If `before` has
/// no breakdown, the largest part counts as the one that has grown most. `counted` is a
/// `MetricSpec::counted`, such as "packets".
std::optional<TrafficPart> part_that_moved(const Samples& before, const Samples& now,
                                           std::string_view counted, bool has_grown);

}  // namespace hearsay::regression
