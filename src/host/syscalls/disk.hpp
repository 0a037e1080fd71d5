#pragma once

// What the supervisor must know of calls that change files.

#include "host/syscalls/call.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {

/// Call these before each handler. The first tells the disk of the last call, if that wrote to a file with
/// O_SYNC or O_DSYNC: only now is it known how far. The second looks whether this call does.
void note_synced_write(Machine& machine);
void mind_synced_write(const Syscall& call);

/// Whether the call sends or changes a file, and Machine::stops_before wants the node to stop there.
bool is_stop_before(const Syscall& call, const TrappedCall& row);

}  // namespace hearsay::host
