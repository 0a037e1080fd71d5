#pragma once

// What virtual and real time share of wait4 and waitid.

#include <optional>

#include "host/syscalls/call.hpp"

namespace hearsay::host {

int options_of_wait(const Syscall& call);

/// Returns nothing if the call would block: it has children to wait for, and none is in Machine::ended.
std::optional<SyscallResult> go_on_if_child_ended(Syscall& call);

/// Ends a call with WNOHANG that would block.
SyscallResult no_child_has_ended(Syscall& call);

}  // namespace hearsay::host
