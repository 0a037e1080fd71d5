#pragma once

// What the supervisor must know of calls that change files.

#include "host/syscalls/call.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {

/// Call these before each handler. The first tells the disk what the last call has done, such as a write with
/// O_DSYNC. The second tells it which bytes this call is about to write.
void note_last_change(Machine& machine);
void track_write(const Syscall& call);

/// Whether the call sends or changes a file, and Machine::stops_before wants the node to stop there.
bool is_stop_before(const Syscall& call, const TrappedCall& row);

}  // namespace hearsay::host
