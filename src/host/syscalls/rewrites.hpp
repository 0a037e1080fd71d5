#pragma once

// Keeps client commands, which Hearsay runs to query a server, from reading half-written files.
//
// Many servers rewrite a status file in place: they truncate it, and write it again. A command that read the
// file in between would suggest that the node has lost its data. So a client command waits before it opens a
// file that its server has truncated and still has open. It waits at most one second, since a server may
// never close the file.

#include <filesystem>

#include "host/syscalls/call.hpp"
#include "host/syscalls/paths.hpp"

namespace hearsay::host {

/// Records the start of a rewrite. Call this before the file with the canonical path `seen` is created or
/// truncated by name.
void note_rewrite(const Syscall& call, const std::filesystem::path& seen);

/// Like `note_rewrite`, for a truncation through an open descriptor. That descriptor usually stays open, so
/// the rewrite also ends when the file reaches its old size.
void note_rewrite_in_place(const Syscall& call, const std::filesystem::path& seen);

/// Whether the call must wait before it opens `path`, because the server is rewriting that file.
bool is_being_rewritten(const Syscall& call, const NamedPath& path);

}  // namespace hearsay::host
