#pragma once

// Memory limits and usage as the kernel reports them, in bytes. Except for the first call of
// `memory_of_container`, these functions do not allocate, so they are safe while another thread forks.

#include <sys/types.h>

#include <optional>

namespace hearsay {

/// Returns the cgroup memory limit of this process, or infinity if there is none. The first call allocates.
double memory_of_container();

/// Returns the limit of `ulimit -m`, or nothing if it is not set.
std::optional<double> memory_by_ulimit();

/// Returns the memory that the machine can provide without swapping.
double available_memory();

/// These return the resident set size of a process. `anonymous_memory` excludes file-backed pages.
double memory_in_use(pid_t process);
double anonymous_memory(pid_t process);

}  // namespace hearsay
