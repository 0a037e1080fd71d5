#pragma once

#include <vector>

#include "metrics/run_log.hpp"

namespace hearsay::search {

/// How long an idle cluster is observed to find the period of its timers.
inline constexpr Duration kTimeToSeeTimers = 4 * kMinute;

/// Returns a multiple of 30 s, up to two minutes, that covers the slowest timer visible in the packets. All
/// windows of that length have about the same numbers of packets and bytes.
Duration period_of_timers(const std::vector<metrics::RunLog::Message>& sent);

}  // namespace hearsay::search
