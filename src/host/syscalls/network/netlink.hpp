#pragma once

// Netlink on a virtual network. Hearsay answers questions about interfaces, addresses and routes, and refuses
// all else. The process holds one end of a pair of Unix sockets, so it can wait for it in any way.

#include "host/syscalls/call.hpp"

namespace hearsay::host {

/// Ends a call of socket for the family AF_NETLINK.
Answer open_netlink(Call& call);

/// Handles any call on such a socket.
Answer handle_netlink(Call& call, File& file);

}  // namespace hearsay::host
