#pragma once

#include "base/time.hpp"

namespace hearsay::checks {

/// The traffic after the load is counted for so long.
inline constexpr Duration kTimeAfterLoad = 30 * kSecond;

}  // namespace hearsay::checks
