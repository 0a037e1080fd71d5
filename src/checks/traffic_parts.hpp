#pragma once

// Splits the traffic of a run by its kind and its time, so that a comparison can say what has grown.

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace hearsay::checks {

enum class TrafficTime : std::uint8_t { before_faults, during_faults, after_faults };
inline constexpr std::array kTrafficTimes = {TrafficTime::before_faults, TrafficTime::during_faults,
                                             TrafficTime::after_faults};

/// The names of all these statistics begin so. Baselines keep the names, so they never change.
inline constexpr std::string_view kTrafficPart = "part.";

/// Returns the name of the statistic that has the length of that time.
std::string metric_of_length(TrafficTime time);

/// The statistic of one kind of traffic has this name, and then the kind: "UDP port 7946", or the type of a
/// message. `counted` is that of a MetricSpec.
std::string prefix_of_part(TrafficTime time, std::string_view counted);

}  // namespace hearsay::checks
