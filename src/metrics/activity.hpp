#pragma once

#include <cstdint>

namespace hearsay::metrics {

/// Something that servers were seen to do in a run. A search generates only the faults that could hit them.
enum class Activity : std::uint8_t {
  writes_files,
  listens_on_tcp,
  sends_over_tcp,
  sends_http_requests,
  keeps_connections_open,  ///< Connections between nodes were still open at the end.
};

}  // namespace hearsay::metrics
