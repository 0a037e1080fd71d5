#pragma once

// Workarounds for the .NET runtime. Three of its behaviours would keep virtual time from advancing:
//
// - A thread waits on a named pipe for a debugger.
// - The thread pool spins before it blocks.
// - The runtime doubles a calibration loop until the clock reads around it differ by more than a microsecond.
//
// Environment variables disable the first two, and a slower clock read ends the third. A command may start
// .NET through any script, so the host applies these to each .NET process when it starts, and to no other
// process.

#include <sys/types.h>

#include <cstdint>

#include "host/virtual_clock.hpp"

namespace hearsay::host {

class Process;

/// The virtual time that a clock read takes in .NET. It must exceed a microsecond.
inline constexpr Nanos kDotnetClockReadTime = 1'100;

/// Whether `process` runs `dotnet`, or a program that hosts the .NET runtime itself.
bool runs_dotnet(pid_t process);

/// Injects the environment variables into a process that has just executed a .NET program. A spin limit that
/// the user has set is kept. The user's setting for diagnostics is overridden, since they cannot work.
void prepare_dotnet(Process& process, std::uint64_t vdso);

}  // namespace hearsay::host
