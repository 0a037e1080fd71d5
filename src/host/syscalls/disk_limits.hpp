#pragma once

// Detects operations on files that would fail or misbehave only because of the real machine or the overlay. A
// correct server would be blamed for them. So each function throws CannotRun instead, and names the cause.

#include <cstdint>
#include <filesystem>

#include "host/fence.hpp"
#include "host/syscalls/call.hpp"

namespace hearsay::host {

/// Call this before `bytes` are written to a regular file. The disk may be full only for a moment, as when
/// the server removes an unfinished file, so a check at the end of the run comes too late.
void check_space_to_write(const Syscall& call, int descriptor, std::uint64_t bytes);

/// Call this before a change of a canonical path on the node's disk.
void check_change_is_supported(const Syscall& call, const std::filesystem::path& seen, Change change);

/// Call this before a shared mapping of a descriptor.
void check_mapping_is_supported(const Syscall& call, int descriptor);

}  // namespace hearsay::host
