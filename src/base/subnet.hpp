#pragma once

#include <cstdint>

namespace hearsay {

/// A network of IPv4, such as 10.0.0.0/24.
struct Subnet {
  std::uint32_t first;  ///< the address of the network itself
  int prefix;           ///< from 1 to 30

  std::uint32_t skipped = 0;  ///< No machine gets one of so many first addresses, unless it is fixed.

  std::uint32_t broadcast() const { return first | ~0U >> prefix; }
  /// How many addresses it has for machines.
  std::uint32_t capacity() const { return broadcast() - first - 1 - skipped; }
};

}  // namespace hearsay
