#pragma once

// Ends a command's work early, after a signal or when the time limit of --for is reached. Long operations
// poll `interrupted`, and return the results that they have so far.

#include <exception>
#include <optional>

#include "base/time.hpp"

namespace hearsay::runner {

/// Installs signal handlers. The first ^C, SIGTERM or SIGHUP then only makes `interrupted` return true. A
/// second one exits immediately, with code 130. Signals that another program sends within a quarter of a
/// second count as one, since `timeout` signals both its child and the process group.
void catch_interrupts();

/// Limits the wall time of the whole command, measured from the start of the process. Work in progress gets a
/// grace period of a tenth of `limit`, but at least five seconds. `interrupted` becomes true after 60% of the
/// grace period.
void limit_time(std::optional<Duration> limit);

/// Returns the fraction of the time limit that has elapsed, or 0 if there is no limit.
double share_of_time();

/// Whether ^C, SIGTERM or SIGHUP has been received.
bool was_signalled();

/// Whether the work must stop, because of a signal or the time limit. Safe to call from any thread.
bool interrupted();

/// Lets final work, such as saving a failure, finish after an interruption. While an instance exists,
/// `interrupted` ignores the first signal, and stays false until 90% of the time limit's grace period has
/// passed. A second signal still exits immediately.
struct InterruptShield {
  InterruptShield();
  ~InterruptShield();
  InterruptShield(const InterruptShield&) = delete;
  InterruptShield& operator=(const InterruptShield&) = delete;
};

/// Thrown if the work is interrupted before it has any result.
class Interrupted : public std::exception {};

}  // namespace hearsay::runner
