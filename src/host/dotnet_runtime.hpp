#pragma once

// What virtual time knows of the runtime of .NET. Three of its habits would stop the clock:
//
// - A thread waits at a named pipe for a debugger.
// - The thread pool spins before it waits.
// - The runtime doubles a loop until two reads of the clock around it differ by more than a microsecond.
//
// Variables turn the first two off, and a slower read of the clock ends the third. Only processes of .NET get
// these, since a command may start one through any script.

#include <sys/types.h>

#include <cstdint>

#include "host/virtual_clock.hpp"

namespace hearsay::host {

class Process;

inline constexpr Nanos kToReadClockOfDotnet = 1'100;

/// Whether a process runs `dotnet`, or a program that starts the runtime by itself.
bool runs_dotnet(pid_t process);

/// Adds the variables to a program that has just begun. The user's spin limit stays, but diagnostics cannot
/// work.
void prepare_dotnet(Process& process, std::uint64_t vdso);

}  // namespace hearsay::host
