#pragma once

#include <compare>
#include <cstdint>

#include "host/net/address.hpp"

namespace hearsay::host::net {

/// A TCP connection's hold on its local port, which keeps other sockets from binding it. It has a copy of the
/// socket's reuse options, since the connection may outlive the socket.
struct PortClaim {
  std::uint16_t port = 0;  ///< The first field, so that claims are sorted by port.
  Address local = {};
  bool reuses_address = false;
  bool reuses_port = false;

  friend auto operator<=>(const PortClaim&, const PortClaim&) = default;
};

}  // namespace hearsay::host::net
