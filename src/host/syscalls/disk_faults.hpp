#pragma once

// Carries out the fault `disk` on a server's system calls, in two steps. When a call arrives,
// `plan_disk_faults` draws its delay and its error. After the delay, `apply_disk_error` returns that error.

#include <optional>

#include "host/disk_faults.hpp"
#include "host/syscalls/call.hpp"

namespace hearsay::host {

inline bool has_disk_faults(const Machine& machine) {
  return machine.disk_faults != nullptr && !machine.disk_faults->is_empty();
}

/// Returns how long the call must wait, and stores its error in `Thread::disk_error`. Only writes and syncs
/// of files on the node's own disk are affected, and never standard output or error.
Nanos plan_disk_faults(const Syscall& call);

/// Returns the result of a call that fails. Returns nothing if the kernel is to execute it, which includes a
/// short write.
std::optional<SyscallResult> apply_disk_error(Syscall& call);

/// Undoes the limit with which `apply_disk_error` has shortened a write. Call this at the next trapped call.
void end_short_write(Machine& machine);

/// Handles `statfs` and `fstatfs`, which report no free space while the disk is full.
SyscallResult on_statfs(Syscall& call);

}  // namespace hearsay::host
