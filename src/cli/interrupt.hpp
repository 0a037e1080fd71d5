#pragma once

#include <exception>

namespace hearsay::cli {

/// From now on the first ^C or SIGTERM only makes `interrupted` true; a second one ends the program at once.
void catch_interrupts();

/// Whether ^C or SIGTERM has come. Safe to call from any thread.
bool interrupted();

/// Thrown if the user interrupts before a run has begun.
class Interrupted : public std::exception {};

}  // namespace hearsay::cli
