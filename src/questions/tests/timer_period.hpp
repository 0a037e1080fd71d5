#pragma once

#include <vector>

#include "base/time.hpp"

namespace hearsay::questions {

/// An idle cluster is watched for so long.
inline constexpr Duration kTimeToSeeTimers = 4 * kMinute;

/// Returns a multiple of 30 s, up to two minutes, that covers the slowest timer which the packets show. Any
/// window of that length has about as many packets as any other. `sent` has their times in order.
Duration period_of_timers(const std::vector<Tick>& sent);

}  // namespace hearsay::questions
