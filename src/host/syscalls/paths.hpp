#pragma once

// Helpers that the handlers for file calls share. They resolve the path that a call names, and prepare the
// disk for a change.

#include <fcntl.h>

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/fence.hpp"
#include "host/syscalls/call.hpp"

namespace hearsay::host {

/// The prefix of the JVM's directory for performance counters. Only Java's tools read them, and the JVM works
/// without them, so nodes are denied access.
inline constexpr std::string_view kJavaPerfDataPrefix = "/tmp/hsperfdata_";

/// A path as a system call names it: `text`, relative to the descriptor `directory`. An empty `text` means
/// that descriptor itself.
struct NamedPath {
  int directory = AT_FDCWD;
  std::string text = {};
  bool follows_link = true;
};

/// Reads a `NamedPath` from the arguments with the given indices. An index of -1 means that the call has no
/// such argument.
NamedPath named_path(const Syscall& call, int directory_argument, int path_argument, bool follows_link);

/// Returns /proc/PID/root, below which Hearsay sees the file system as the process does.
std::string root_of(pid_t process);

/// Returns the current path of the file behind `descriptor`. It is correct even after a rename across mounts,
/// which Hearsay emulates and /proc does not show.
std::filesystem::path path_of_descriptor(const Machine& machine, const Process& process, int descriptor);

/// Returns the descriptors of `process` that refer to the file with the canonical path `seen`.
std::vector<int> descriptors_for(const Process& process, const std::filesystem::path& seen);

/// Returns the canonical path of `named` in the node's file system, even if the process has used `chroot`.
/// Returns nothing if the file has no path.
std::optional<std::filesystem::path> seen_path(const Syscall& call, const NamedPath& named);

/// Makes `path` absolute, without resolving symbolic links. The result is empty if its descriptor has no
/// path.
std::filesystem::path absolute_path(const Syscall& call, const NamedPath& path);

/// Return the real path at which Hearsay can open a node's file: `place_of` for the canonical path `seen`
/// that the node uses, and `place_at` for a descriptor. For a file on the node's own disk, that is where
/// Hearsay stores it.
std::filesystem::path place_of(const Machine& machine, pid_t process, const std::filesystem::path& seen);
std::filesystem::path place_at(const Syscall& call, int descriptor);

/// Checks and records a change of `path`, before the call is passed to the kernel. Returns a result if the
/// call must fail instead, and throws `CannotRun` if it would change a real file. A change that will take
/// effect is appended to `Machine::changed_paths`.
std::optional<SyscallResult> before_change(Syscall& call, const NamedPath& path, Change change,
                                           std::optional<off_t> new_length = {});

/// Updates the virtual timestamps for `Machine::changed_paths`. Call this before each handler, since only
/// then is the outcome of the previous call visible.
void note_changed_paths(Machine& machine);

/// Handles a call that locks a file. It blocks in virtual time while another process holds a conflicting
/// lock.
SyscallResult on_lock(Syscall& call);

}  // namespace hearsay::host
