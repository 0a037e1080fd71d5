#pragma once

#include <sys/types.h>

#include <string>

#include "base/build.hpp"

namespace hearsay::host {

/// Returns the path of the executable that `process` runs. It is empty if the process has ended.
std::string program_of(pid_t process);

/// Inspects the executable of `process` to see whether it was built with a sanitizer or a race detector. An
/// interpreter counts as a C program.
SanitizerBuild build_of(pid_t process);

}  // namespace hearsay::host
