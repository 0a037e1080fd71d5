#pragma once

// Finds the kind of traffic that has changed most, and when.

#include <optional>
#include <string_view>

#include "regression/change.hpp"
#include "regression/samples.hpp"

namespace hearsay::regression {

/// Returns the part that has grown most, or else fallen most. If `before` has no parts, it returns the
/// largest one. `counted` is that of a MetricSpec.
std::optional<TrafficPart> part_that_moved(const Samples& before, const Samples& now,
                                           std::string_view counted, bool has_grown);

}  // namespace hearsay::regression
