#pragma once

#include "host/machine.hpp"

namespace hearsay::host {

/// Wakes each thread whose futex no longer has the value that the thread saw. Call this where we cannot know
/// which futex is meant.
void wake_changed_futexes(Machine& machine);

}  // namespace hearsay::host
