#pragma once

#include <exception>

namespace hearsay::runner {

/// From now on the first ^C, SIGTERM or SIGHUP only makes `interrupted` true. A second one ends the program
/// at once, with exit code 130. Signals that a program sends within a quarter of a second count as one, since
/// `timeout` signals both its child and the process group.
void catch_interrupts();

/// Whether such a signal has come. Safe to call from any thread.
bool interrupted();

/// While this exists, `interrupted` is false, so that some last work can end. A second signal still ends the
/// program at once.
struct InterruptShield {
  InterruptShield();
  ~InterruptShield();
  InterruptShield(const InterruptShield&) = delete;
  InterruptShield& operator=(const InterruptShield&) = delete;
};

/// Thrown if the user interrupts before a run has begun.
class Interrupted : public std::exception {};

}  // namespace hearsay::runner
