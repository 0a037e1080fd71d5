#pragma once

// Many servers rewrite a status file in place: they truncate it, and write it again. A request that read the
// file in between would show that the node has lost its data. So the command of a request waits to open a
// file that its server has truncated, still has open, and has not yet filled to its old size. It waits at
// most until one second after the truncation, since a file may also shrink permanently.

#include <filesystem>

#include "host/syscalls/call.hpp"
#include "host/syscalls/paths.hpp"

namespace hearsay::host {

/// Call this before a call sets the length of the file with this canonical path to zero.
void note_truncation(const Syscall& call, const std::filesystem::path& seen);

/// Whether the call must wait before it opens this path.
bool is_being_rewritten(const Syscall& call, const NamedPath& path);

}  // namespace hearsay::host
