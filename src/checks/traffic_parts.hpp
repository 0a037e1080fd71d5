#pragma once

// Splits the traffic of a run by its kind, and by whether it was sent before, during or after the faults. A
// comparison uses these statistics to say which traffic has grown.

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace hearsay::checks {

enum class TrafficTime : std::uint8_t { before_faults, during_faults, after_faults };
inline constexpr std::array kTrafficTimes = {TrafficTime::before_faults, TrafficTime::during_faults,
                                             TrafficTime::after_faults};

/// The prefix of the names of all these statistics. Baselines keep the names, so they must never change.
inline constexpr std::string_view kTrafficPart = "part.";

/// Returns the name of the statistic that has the duration of the period `time`.
std::string metric_of_length(TrafficTime time);

/// Returns the name prefix of the statistics for one period. The kind of traffic follows it, such as "UDP
/// port 7946" or the type of a message. `counted` is a value of `MetricSpec::counted`, such as "bytes".
std::string prefix_of_part(TrafficTime time, std::string_view counted);

}  // namespace hearsay::checks
