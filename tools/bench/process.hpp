#pragma once

// Helpers for benchmarks that start each run as a process.

#include <sys/resource.h>

#include <string>
#include <vector>

namespace hearsay::bench {

/// Starts this program again with `arguments`, waits for its end, and returns what it wrote to stdout.
/// Throws std::runtime_error when it fails.
std::string run_self(const std::string& arguments);

/// The same for a command of the shell.
std::string run_command(const std::string& command);

/// Binds this process and its future children to one core.
void stay_on_one_core();

/// The peak of resident memory of this program alone, in bytes.
double peak_bytes();

/// `values` must not be empty. If their number is even, returns the upper one of the two in the middle.
double median(std::vector<double> values);

/// Of RUSAGE_SELF or RUSAGE_CHILDREN.
double processor_seconds(int whose);

}  // namespace hearsay::bench
