#pragma once

// Emulates netlink on the virtual network. Hearsay answers queries about interfaces, addresses and routes,
// and refuses everything else. The process holds one end of a Unix socket pair, so it can wait for replies
// with any polling call.

#include "host/syscalls/call.hpp"

namespace hearsay::host {

/// Handles a `socket` call for the family AF_NETLINK.
SyscallResult open_netlink(Syscall& call);

/// Handles any call on an emulated netlink socket.
SyscallResult handle_netlink(Syscall& call, File& file);

}  // namespace hearsay::host
