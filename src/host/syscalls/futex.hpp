#pragma once

#include "host/machine.hpp"

namespace hearsay::host {

/// Wakes each thread that waits on a shared futex whose value has changed. Call this when it is unknown which
/// futex was signalled, as after a wake from another process.
void wake_changed_futexes(Machine& machine);

}  // namespace hearsay::host
