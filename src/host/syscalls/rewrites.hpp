#pragma once

// Many servers rewrite a status file in place: they truncate it, and write it again. A request that read the
// file in between would show that the node has lost its data. So the command of a request waits to open a
// file that its server has truncated and still has open. It waits at most one second, since a server may
// never close the file.

#include <filesystem>

#include "host/syscalls/call.hpp"
#include "host/syscalls/paths.hpp"

namespace hearsay::host {

/// Call this before the file with this canonical path is created or truncated by its name.
void note_rewrite(const Syscall& call, const std::filesystem::path& seen);

/// Call this before an open descriptor of the file is truncated. That descriptor usually stays open, so the
/// rewrite also ends when the file reaches its old size.
void note_rewrite_in_place(const Syscall& call, const std::filesystem::path& seen);

/// Whether the call must wait before it opens this path.
bool is_being_rewritten(const Syscall& call, const NamedPath& path);

}  // namespace hearsay::host
