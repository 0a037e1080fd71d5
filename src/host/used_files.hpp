#pragma once

// Learns the build from what nodes do: see base/build_files.hpp. One process has one build, whichever of its
// runs used a file. Any thread may call these functions.
//
// A file counts if a node executes it, or reads it outside of the system's folders. A node's own files never
// count, and neither does a real file that a node changes. Below the working folder, the names in a
// folder that a node lists count, too, and so does the lack of a file that it tries to read.

#include <linux/seccomp.h>
#include <sys/types.h>

#include <filesystem>
#include <functional>
#include <string>

#include "base/build_files.hpp"
#include "host/node_directory.hpp"

namespace hearsay::host {

/// From now on, the files of nodes are noted. That reads each of them once.
void watch_build();
bool watches_build();

/// Each file has the hash that it had when a node first used it.
BuildFiles build_so_far();

/// Throws CannotRun once a file has had other bytes since then.
void refuse_changed_build();

/// Returns all that nodes find of the machine while `work` lasts, by absolute paths: also the system's files,
/// each missing file and listed folder, and what they only look at. It needs `watch_build`, and no other run
/// may go on meanwhile.
BuildFiles files_found_during(const std::function<void()>& work);
bool notes_all_files();

/// Call this meanwhile, when a process of a server binds a port.
void note_server(const NodeDirectory& directory, pid_t process);

/// Call this meanwhile, before a node reads the status of an absolute path.
void note_status_call(const NodeDirectory& directory, const std::filesystem::path& seen);

/// Whether the package manager owns a file.
bool belongs_to_system(const std::filesystem::path& path);

/// This real file or folder is an output.
void leave_out_of_build(const std::filesystem::path& path);

/// Nodes get this variable. The build has a hash of its value, so it must be no secret.
void note_variable(const std::string& name);

/// In an image, only the copies of real files count. Containers find a copy of `source` at `seen`.
void note_mount(const std::filesystem::path& seen, const std::filesystem::path& source);

/// Call these before a node opens or executes a path, which is absolute. It need not exist.
void note_opening(const NodeDirectory& directory, const std::filesystem::path& seen, int flags);
void note_execution(const NodeDirectory& directory, const std::filesystem::path& seen);

/// Notes the program that a process runs. A file in the system's folders counts if an argument names it, such
/// as a configuration in /etc. If nobody sees what the process opens, each file among its arguments counts.
void note_program(const NodeDirectory& directory, pid_t process, bool sees_openings = true);

/// Notes one call in real time. Its thread must sleep meanwhile.
void note_real_call(const NodeDirectory& directory, const seccomp_notif& call);

}  // namespace hearsay::host
