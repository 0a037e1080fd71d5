#pragma once

// Netlink on a virtual network. Hearsay answers questions about interfaces, addresses and routes, and refuses
// all else. The process holds one end of a pair of Unix sockets, so it can wait for it in any way.

#include "host/syscalls/call.hpp"

namespace hearsay::host {

/// Ends a call of socket for the family AF_NETLINK.
SyscallResult open_netlink(Syscall& call);

/// Handles any call on such a socket.
SyscallResult handle_netlink(Syscall& call, File& file);

}  // namespace hearsay::host
