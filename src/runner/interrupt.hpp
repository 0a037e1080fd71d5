#pragma once

#include <exception>
#include <optional>

#include "base/time.hpp"

namespace hearsay::runner {

/// From now on the first ^C, SIGTERM or SIGHUP only makes `interrupted` true. A second one ends the program
/// at once, with exit code 130. Signals that a program sends within a quarter of a second count as one, since
/// `timeout` signals both its child and the process group.
void catch_interrupts();

/// Lets the whole command last so long, from the start of the process. Work that has begun gets a grace of a
/// tenth of that time, or of five seconds. `interrupted` becomes true after six tenths of the grace.
void limit_time(std::optional<Duration> limit);

/// The share of that time that has passed. It is 0 without a limit.
double share_of_time();

/// Whether such a signal has come.
bool was_signalled();

/// Whether the work must end, for a signal or for the limit. Safe to call from any thread.
bool interrupted();

/// While this exists, `interrupted` is false until the grace is nearly over, so that some last work can end.
/// A second signal still ends the program at once.
struct InterruptShield {
  InterruptShield();
  ~InterruptShield();
  InterruptShield(const InterruptShield&) = delete;
  InterruptShield& operator=(const InterruptShield&) = delete;
};

/// Thrown if the work is interrupted before a run has begun.
class Interrupted : public std::exception {};

}  // namespace hearsay::runner
