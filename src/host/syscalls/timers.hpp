#pragma once

#include "host/machine.hpp"

namespace hearsay::host {

/// Lets all timers expire that are due. No thread may be running.
void fire_timers(Machine& machine);

/// Empties a timerfd. Returns whether a step of the wall clock has cancelled it.
bool take_expirations(File& timer);

/// The wall clock jumps.
void step_timers(Machine& machine, Nanos step);

}  // namespace hearsay::host
