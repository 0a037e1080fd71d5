#pragma once

// How much memory there is, and what happens when it runs out. All sizes are in bytes.

#include <sys/types.h>

#include <string>

namespace hearsay::cli {

inline constexpr double kMebibyte = 1 << 20;

/// The memory that Hearsay may use: `ulimit -m` if that is set, else what the machine or the container has.
double memory_limit();

/// The memory that Hearsay can get now. It is below the limit if other programs use memory.
double memory_at_hand();

double memory_in_use(pid_t process);

/// "740 MiB", "23.5 GiB" or "450 GiB".
std::string format_bytes(double bytes);

/// From now on, Hearsay ends with an error when it uses nearly all memory at hand. Else the kernel would kill
/// it without a word. A thread watches this, because one instant of a simulation can take any amount.
void end_when_memory_runs_out();

}  // namespace hearsay::cli
