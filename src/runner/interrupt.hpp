#pragma once

#include <exception>

namespace hearsay::runner {

/// From now on the first ^C or SIGTERM only makes `interrupted` true. A second one ends the program at once,
/// with exit code 130.
void catch_interrupts();

/// Whether ^C or SIGTERM has come. Safe to call from any thread.
bool interrupted();

/// Makes `interrupted` false again, for some last work. Another signal still ends the program at once.
void go_on_after_interrupt();

/// Thrown if the user interrupts before a run has begun.
class Interrupted : public std::exception {};

}  // namespace hearsay::runner
