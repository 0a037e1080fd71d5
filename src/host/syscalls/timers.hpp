#pragma once

#include "host/machine.hpp"

namespace hearsay::host {

/// Fires all timers that are due. No thread may be running.
void fire_timers(Machine& machine);

/// Discards the pending expirations of a timerfd. Returns whether a step of the wall clock has cancelled it.
bool take_expirations(File& timer);

/// Adjusts or cancels the timers that depend on the wall clock, after that clock has jumped by `step`.
void step_timers(Machine& machine, Nanos step);

}  // namespace hearsay::host
