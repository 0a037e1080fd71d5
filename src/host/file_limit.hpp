#pragma once

// Hearsay holds a file for each socket and process of each node, so it needs far more than a node does.

#include <sys/resource.h>

namespace hearsay::host {

/// Returns the limit on open files with which Hearsay was started, and which its programs get. The first call
/// raises Hearsay's own limit as far as the system allows.
const rlimit& file_limit();

/// Notes the number of a new descriptor.
void count_open_file(int number);

/// Throws CannotRun if Hearsay has come so close to its limit that some call of a node may have failed for
/// that.
void check_open_files();

}  // namespace hearsay::host
