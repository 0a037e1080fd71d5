#pragma once

// Nothing that a program starts or writes may be left behind, however Hearsay ends.

#include <filesystem>
#include <string>
#include <system_error>

namespace hearsay::host {

/// Forks twice, and returns in the grandchild. The other two processes are guards: each waits for its child,
/// passes signals on to it, kills all processes that the child left behind, and ends as the child did. The
/// second guard has its own name and process group, so it outlives a SIGKILL to all of Hearsay's. Call this
/// before there are threads. Later calls do nothing.
///
/// If this process has children already, it forks once more and is no guard itself. So they are left alone.
void be_guarded();

/// The canonical path of the folder that TMPDIR names.
std::filesystem::path temporary_directory();

/// Makes a temporary folder. The guard removes it when this process has ended, however it ends. Without a
/// guard the caller must remove it. Throws CannotRun.
std::string make_directory();

/// Makes a folder whose path is `prefix` and six random characters. Throws CannotRun.
std::string make_directory(const std::string& prefix);

/// The guard also removes this folder, unless somebody else has locked it by then. Returns a file whose
/// removal takes that back; empty: there is no guard.
std::string register_directory_for_cleanup(const std::string& path);

/// Kills all descendants of this process, even those that detached from their parents.
void end_descendants();

/// Its destructor ends all processes that nodes started and left behind.
struct CleanupGuard {
  CleanupGuard() = default;
  ~CleanupGuard() { end_descendants(); }
  CleanupGuard(const CleanupGuard&) = delete;
  CleanupGuard& operator=(const CleanupGuard&) = delete;
};

}  // namespace hearsay::host
