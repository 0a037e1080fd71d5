#pragma once

// What the kernel says about memory, in bytes. Except for the first call of `memory_of_container`, these
// functions do not allocate, so another thread may fork meanwhile.

#include <sys/types.h>

#include <optional>

namespace hearsay {

/// What the control groups of this process allow; infinite if they have no limit. The first call allocates.
double memory_of_container();

/// What `ulimit -m` says. Nothing: it is not set.
std::optional<double> memory_by_ulimit();

/// What the machine can give without swapping.
double memory_unused();

/// What a process has in memory. `memory_of_its_own` leaves out the pages of files.
double memory_in_use(pid_t process);
double memory_of_its_own(pid_t process);

}  // namespace hearsay
