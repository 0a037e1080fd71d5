#pragma once

// Makes programs flush their output after each line. Most libraries buffer output unless it goes to a
// terminal, and a kill or the end of the run would lose that buffer. So a server's log, and the file in which
// it reports its assertions, appear to be terminals, but only as far as is needed for line buffering.

#include <sys/ioctl.h>
#include <sys/stat.h>

#include <array>
#include <cstdint>
#include <optional>

#include "host/syscalls/call.hpp"

namespace hearsay::host {

/// Returns the status of a terminal if `descriptor` must appear to be one, and otherwise nothing. glibc
/// chooses its buffering from this status.
std::optional<struct statx> status_of_terminal(Syscall& call, int descriptor);

/// The `ioctl` requests for a terminal's attributes and its size. The second is TCGETS2.
inline constexpr std::array<std::uint32_t, 3> kTerminalQueries = {TCGETS, 0x802C542A, TIOCGWINSZ};
bool is_terminal_query(int request);

SyscallResult on_terminal(Syscall& call);

}  // namespace hearsay::host
