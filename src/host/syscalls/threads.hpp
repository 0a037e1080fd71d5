#pragma once

// The handling of `wait4` and `waitid` that virtual and real time share.

#include <optional>

#include "host/syscalls/call.hpp"

namespace hearsay::host {

int options_of_wait(const Syscall& call);

/// Passes a `wait4` or `waitid` to the kernel, unless it would block. Returns nothing if the caller has
/// children to wait for, and none of them has ended according to `Machine::ended`.
std::optional<SyscallResult> go_on_if_child_ended(Syscall& call);

/// Completes a call with WNOHANG that has found no ended child.
SyscallResult no_child_has_ended(Syscall& call);

}  // namespace hearsay::host
