#pragma once

#include <vector>

#include "metrics/run_log.hpp"

namespace hearsay::search {

/// An idle cluster is watched for so long.
inline constexpr Duration kTimeToSeeTimers = 4 * kMinute;

/// Returns a multiple of 30 s, up to two minutes, that covers the slowest timer which the packets show. Any
/// window of that length has about as many packets and bytes as any other.
Duration period_of_timers(const std::vector<metrics::RunLog::Message>& sent);

}  // namespace hearsay::search
