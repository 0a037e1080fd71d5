#pragma once

// Detects file operations that would fail or misbehave only because of the real machine or the overlay. Such
// a failure would be attributed to a correct server. So each function throws `CannotRun` instead, and names
// the cause.

#include <cstdint>
#include <filesystem>

#include "host/fence.hpp"
#include "host/syscalls/call.hpp"

namespace hearsay::host {

/// Checks that the real disk has room for `bytes` more. Call this before each write to a regular file. The
/// disk may be full only for a moment, as when the server removes an unfinished file, so a check at the end
/// of the run would come too late.
void check_space_to_write(const Syscall& call, int descriptor, std::uint64_t bytes);

/// Checks that the real disk and the overlay can make a change. Call this before a change of the canonical
/// path `seen`.
void check_change_is_supported(const Syscall& call, const std::filesystem::path& seen, Change change);

/// Checks that a shared mapping of `descriptor` would show later writes to the file. It would not if the
/// overlay has copied the file since it was opened, because the descriptor still refers to the original. Call
/// this before the mapping is made.
void check_mapping_is_supported(const Syscall& call, int descriptor);

}  // namespace hearsay::host
