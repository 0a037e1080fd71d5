#pragma once

// Finds requests for `read` that show what clients have written.

#include <vector>

#include "discovery/drafting/observed.hpp"

namespace hearsay::drafting {

/// Returns the read requests with which nodes 0 and 1 each show the version that was written to the other.
/// HTTP requests come before log patterns, since polling also reveals data that a node has lost.
std::vector<scenario::RequestSpec> reads_for(const AcknowledgedWrite& written,
                                             const ServerObservations& observed);

}  // namespace hearsay::drafting
