#pragma once

// The hooks through which the supervisor keeps the disk model up to date.

#include "host/syscalls/call.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {

/// The supervisor calls both before it handles a node's system call. `note_last_change` records the effects
/// of the previous system call, such as a write with O_DSYNC. `track_write` records which bytes the current
/// one is about to write.
void note_last_change(Machine& machine);
void track_write(const Syscall& call);

/// Whether the node must be frozen before this system call. That is so if the call sends on a socket or
/// changes a file, and the callback `Machine::stops_before` returns true for it.
bool is_stop_before(const Syscall& call, const TrappedCall& row);

}  // namespace hearsay::host
