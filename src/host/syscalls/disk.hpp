#pragma once

// The hooks through which the supervisor keeps the disk model up to date.

#include "host/syscalls/call.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {

/// Call both before each handler. `note_last_change` records the effects of the previous call, such as a
/// write with O_DSYNC. `track_write` records which bytes the current call is about to write.
void note_last_change(Machine& machine);
void track_write(const Syscall& call);

/// Whether the call sends on a socket or changes a file, and `Machine::stops_before` wants the node to stop
/// before it.
bool is_stop_before(const Syscall& call, const TrappedCall& row);

}  // namespace hearsay::host
