#pragma once

#include <string_view>

namespace hearsay::checks {

/// The metric that counts the packets at the end of a run, when servers should be idle.
inline constexpr std::string_view kTraffic = "traffic";

}  // namespace hearsay::checks
