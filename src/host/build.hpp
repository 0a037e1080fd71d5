#pragma once

#include <sys/types.h>

#include <string>

#include "base/build.hpp"

namespace hearsay::host {

/// The path of the program that a process runs. Empty if it has ended.
std::string program_of(pid_t process);

/// Reads the file of that program. An interpreter counts as a program in C.
SanitizerBuild build_of(pid_t process);

}  // namespace hearsay::host
