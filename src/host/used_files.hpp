#pragma once

// Determines which files make up the build under test, by observing the nodes: see base/build_files.hpp. The
// Hearsay process has one build, to which all its runs contribute. These functions are thread-safe.
//
// A file counts if a node executes it, or reads it outside the system directories. A node's own files never
// count, nor does a real file that a node changes. Below the working directory, two more things count: the
// entries of a directory that a node lists, and the absence of a file that it tries to read.

#include <linux/seccomp.h>
#include <sys/types.h>

#include <filesystem>
#include <functional>
#include <set>
#include <string>

#include "base/build_files.hpp"
#include "host/node_directory.hpp"

namespace hearsay::host {

/// Starts to record the files that nodes use. Each of them is read once, to hash it.
void watch_build();
bool watches_build();

/// Returns the files used so far, each with the hash that it had when a node first used it.
BuildFiles build_so_far();

/// Throws `CannotRun` if the content of a recorded file has changed since its first use.
void refuse_changed_build();

/// Runs `work`, and returns everything that nodes have observed of the real file system meanwhile, as
/// names of `BuildFiles`. Unlike `build_so_far`, this includes system files, every missing file and listed
/// directory, and paths that were only passed to `stat` or `access`. Call `watch_build` first, and have no
/// other run in progress. `notes_all_files` returns true while `work` runs.
std::set<std::string> files_found_during(const std::function<void()>& work);
bool notes_all_files();

/// Records the executable of a server process that binds a port. Call this while `notes_all_files` is true.
void note_server(const NodeDirectory& directory, pid_t process);

/// Records that a node calls `stat` or `access` on the absolute path `seen`. Call this while
/// `notes_all_files` is true.
void note_status_call(const NodeDirectory& directory, const std::filesystem::path& seen);

/// Whether `path` is in a system directory, which the package manager or the kernel owns.
bool belongs_to_system(const std::filesystem::path& path);

/// Excludes a real file or directory from the build, because it is an output.
void leave_out_of_build(const std::filesystem::path& path);

/// Adds an environment variable that nodes inherit to the build. The build stores a hash of its value, so it
/// must not be a secret.
void note_variable(const std::string& name);

/// Records that nodes in a container image see a copy of the real path `source` at `seen`. Of the files that
/// such a node uses, only these copies count as part of the build.
void note_mount(const std::filesystem::path& seen, const std::filesystem::path& source);

/// Call these before a node opens or executes the absolute path `seen`, which need not exist.
void note_opening(const NodeDirectory& directory, const std::filesystem::path& seen, int flags);
void note_execution(const NodeDirectory& directory, const std::filesystem::path& seen);

/// Records the executable of `process`. A file in the system directories also counts if an argument names it,
/// such as a configuration in /etc. If `sees_openings` is false, because `open` is not trapped, every file
/// among the arguments counts.
void note_program(const NodeDirectory& directory, pid_t process, bool sees_openings = true);

/// Records the file that one trapped call uses in real time. Its thread must stay blocked meanwhile.
void note_real_call(const NodeDirectory& directory, const seccomp_notif& call);

}  // namespace hearsay::host
