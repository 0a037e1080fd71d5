#pragma once

// Manages the limit on open files. Hearsay holds a descriptor for each socket and process of each node, so it
// needs far more of them than a node does.

#include <sys/resource.h>

namespace hearsay::host {

/// Returns the limit on open files with which Hearsay was started, and which nodes inherit. The first call
/// raises Hearsay's own limit as far as the system allows.
const rlimit& file_limit();

/// Records the number of a newly opened descriptor, for `check_open_files`.
void count_open_file(int number);

/// Throws `CannotRun` if Hearsay has come so close to its limit that a node's system call may have failed as
/// a result.
void check_open_files();

}  // namespace hearsay::host
