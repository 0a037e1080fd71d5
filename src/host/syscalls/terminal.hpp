#pragma once

// Most libraries keep output in a buffer unless it goes to a terminal, and a kill or the end of the run takes
// that buffer. So the log of a server, and the file of assertions, seem to be terminals, as far as it takes
// to get each line.

#include <sys/ioctl.h>
#include <sys/stat.h>

#include <array>
#include <cstdint>
#include <optional>

#include "host/syscalls/call.hpp"

namespace hearsay::host {

/// Returns the status of a terminal, if this descriptor must show one. That decides for glibc.
std::optional<struct statx> status_of_terminal(Syscall& call, int descriptor);

/// The requests of ioctl for the attributes and the size of a terminal. The second is TCGETS2.
inline constexpr std::array<std::uint32_t, 3> kTerminalQueries = {TCGETS, 0x802C542A, TIOCGWINSZ};
bool is_terminal_query(int request);

SyscallResult on_terminal(Syscall& call);

}  // namespace hearsay::host
