#pragma once

#include "host/machine.hpp"

namespace hearsay::host {

/// Lets all timers expire that are due. No thread may be running.
void fire_timers(Machine& machine);

}  // namespace hearsay::host
