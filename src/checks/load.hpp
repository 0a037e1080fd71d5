#pragma once

#include <string_view>

namespace hearsay::checks {

/// The bytes that servers send under load, and on until 5 s after a node last got a write. Only runs with
/// writes have this statistic. Stores keep its name.
inline constexpr std::string_view kBytesUntilDelivery = "bytes_until_delivery";

}  // namespace hearsay::checks
