#pragma once

// How much memory there is, and what happens when it runs out. All sizes are in bytes.

#include <string>

namespace hearsay::runner {

inline constexpr double kMebibyte = 1 << 20;

/// Returns `ulimit -m` if it is set, else nearly all memory that is free for Hearsay.
double memory_limit();

/// Returns the limit, or the free memory if that is less.
double memory_available();

/// "740 MiB", "23.5 GiB" or "450 GiB".
std::string format_bytes(double bytes);

/// How the program tells its user about memory.
struct MemoryAlarm {
  void (*end)(const std::string& why);  ///< must end the program
  void (*warn)(const std::string& why);
};

/// Call this before there are threads. Without an alarm, nobody watches the memory.
void set_memory_alarm(MemoryAlarm alarm);

/// From now on, the alarm ends Hearsay when it has used up the available memory. Else the kernel would kill
/// it without a message. A thread watches this, because one step of a simulation can allocate any amount.
void end_when_memory_runs_out();

}  // namespace hearsay::runner
