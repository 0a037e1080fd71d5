#pragma once

#include <cstdint>
#include <set>
#include <string_view>

namespace hearsay::host {

/// Counts and names the system calls of threads that busy-wait: they have polled for a second or more of
/// virtual time without ever blocking.
struct BusyLoop {
  std::uint64_t calls = 0;
  std::set<std::string_view> names = {};
};

}  // namespace hearsay::host
