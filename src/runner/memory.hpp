#pragma once

// How much memory there is, and what happens when it runs out. All sizes are in bytes.

#include <string>

namespace hearsay::runner {

inline constexpr double kMebibyte = 1 << 20;

/// Returns the value of `ulimit -m` if it is set. Otherwise, returns 95% of the memory that is free or
/// already used by Hearsay.
double memory_limit();

/// Returns `memory_limit`, or the memory that Hearsay can really get if that is less.
double memory_available();

/// Formats a size such as "740 MiB", "23.5 GiB" or "450 GiB".
std::string format_bytes(double bytes);

/// The callbacks that report memory problems to the user.
struct MemoryAlarm {
  void (*end)(const std::string& why);  ///< Reports that memory ran out. Must exit the process.
  void (*warn)(const std::string& why);
};

/// Sets the callbacks for `end_when_memory_runs_out`, which does nothing without them. Call this before any
/// thread starts.
void set_memory_alarm(MemoryAlarm alarm);

/// Starts a thread that calls `MemoryAlarm::end` when Hearsay has used up the available memory. Otherwise the
/// kernel would kill the process without a message. A thread is needed because a single step of a simulation
/// can allocate any amount. Later calls do nothing.
void end_when_memory_runs_out();

}  // namespace hearsay::runner
