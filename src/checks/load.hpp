#pragma once

#include <string_view>

namespace hearsay::checks {

/// The statistic for the bytes that servers send during the load, and afterwards until 5 s after a write last
/// reached a node. Only runs with writes have it. Stores keep its name.
inline constexpr std::string_view kBytesUntilDelivery = "bytes_until_delivery";

}  // namespace hearsay::checks
