#pragma once

// Finds requests for `read` that show what clients have written.

#include <vector>

#include "discovery/drafting/observed.hpp"

namespace hearsay::drafting {

/// With each request, nodes 0 and 1 show each other's version of the write. Polled answers come before lines
/// of logs, since they also show what a node has lost.
std::vector<scenario::RequestSpec> reads_for(const AcknowledgedWrite& written,
                                             const ServerObservations& observed);

}  // namespace hearsay::drafting
