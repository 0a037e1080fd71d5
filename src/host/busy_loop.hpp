#pragma once

#include <cstdint>
#include <set>
#include <string_view>

namespace hearsay::host {

/// The trapped calls of threads that have polled for a second or more, and have never waited.
struct BusyLoop {
  std::uint64_t calls = 0;
  std::set<std::string_view> names = {};
};

}  // namespace hearsay::host
