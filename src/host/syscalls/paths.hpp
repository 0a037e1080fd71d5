#pragma once

// What the handlers of calls on files share: which file a call means, and what precedes a change.

#include <fcntl.h>

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/fence.hpp"
#include "host/syscalls/call.hpp"

namespace hearsay::host {

/// Java keeps counters there that only its tools read, and does without them. So no node gets that folder.
inline constexpr std::string_view kCountersOfJava = "/tmp/hsperfdata_";

/// A path as a call names it. An empty one means the descriptor `directory` itself.
struct NamedPath {
  int directory = AT_FDCWD;
  std::string text = {};
  bool follows_link = true;
};

/// Reads the arguments with these numbers. -1: the call has no such argument.
NamedPath named_path(const Syscall& call, int directory_argument, int path_argument, bool follows_link);

/// Hearsay sees below this path what the process sees.
std::string root_of(pid_t process);

/// The path that the file of a descriptor has now, as /proc shows it on Linux.
std::filesystem::path path_of_descriptor(const Machine& machine, const Process& process, int descriptor);

/// The descriptors of a process that refer to the file with this canonical path.
std::vector<int> descriptors_for(const Process& process, const std::filesystem::path& seen);

/// The canonical path, as the machine sees it: a process may have another root.
std::optional<std::filesystem::path> seen_path(const Syscall& call, const NamedPath& named);

/// The path from the root, with its links. It is empty if the descriptor has no path.
std::filesystem::path absolute_path(const Syscall& call, const NamedPath& path);

/// Where Hearsay finds the file that has this canonical path, or this descriptor of a process. That is its
/// place on the node's disk if it has one.
std::filesystem::path place_of(const Machine& machine, pid_t process, const std::filesystem::path& seen);
std::filesystem::path place_at(const Syscall& call, int descriptor);

/// Call this before the kernel gets a call that changes a path. Returns the answer if it must not get it, and
/// throws CannotRun for a real file. The change then is the last of Machine::changed_paths, if it has a
/// place.
std::optional<SyscallResult> before_change(Syscall& call, const NamedPath& path, Change change,
                                           std::optional<off_t> new_length = {});

/// Call this before each handler. Only now is it known what the last call has changed.
void note_changed_paths(Machine& machine);

/// Ends a call that takes a lock on a file, as soon as no other process has it.
SyscallResult on_lock(Syscall& call);

}  // namespace hearsay::host
