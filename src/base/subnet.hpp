#pragma once

#include <cstdint>

namespace hearsay {

/// An IPv4 network, such as 10.0.0.0/24.
struct Subnet {
  std::uint32_t first;  ///< The network address, in host byte order.
  int prefix;           ///< The prefix length, from 1 to 30.

  /// The number of addresses at the start of the network that are not assigned automatically. A machine gets
  /// one only if the description gives it that address.
  std::uint32_t skipped = 0;

  std::uint32_t broadcast() const { return first | ~0U >> prefix; }
  /// Returns the number of addresses that can be assigned to machines automatically.
  std::uint32_t capacity() const { return broadcast() - first - 1 - skipped; }
};

}  // namespace hearsay
