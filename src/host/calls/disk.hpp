#pragma once

// What the supervisor must know of calls that change files.

#include "host/calls/call.hpp"
#include "host/calls/table.hpp"

namespace hearsay::host {

/// Call this before each handler. Tells the disk of a file that the last call opened with O_SYNC or O_DSYNC:
/// only now is its descriptor known.
void note_synced_files(Machine& machine);

/// Whether the call sends or changes a file, and Machine::stops_before wants the node to stop there.
bool is_stop_before(const Call& call, const TrappedCall& row);

}  // namespace hearsay::host
