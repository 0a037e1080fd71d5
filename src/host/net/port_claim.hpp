#pragma once

#include <compare>
#include <cstdint>

#include "host/net/address.hpp"

namespace hearsay::host::net {

/// How a TCP connection keeps other sockets from binding its port. It has the last options of its socket,
/// since it may outlive that.
struct PortClaim {
  std::uint16_t port = 0;  ///< It comes first, so that the claims of a port are neighbours.
  Address local = {};
  bool reuses_address = false;
  bool reuses_port = false;

  friend auto operator<=>(const PortClaim&, const PortClaim&) = default;
};

}  // namespace hearsay::host::net
