#pragma once

#include "base/time.hpp"

namespace hearsay::checks {

/// How long the traffic after the load is counted, from the start of the recovery period.
inline constexpr Duration kTimeAfterLoad = 30 * kSecond;

}  // namespace hearsay::checks
