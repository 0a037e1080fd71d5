#pragma once

// Guard processes, which clean up all processes and temporary files of the nodes, however Hearsay ends.

#include <filesystem>
#include <string>
#include <system_error>

namespace hearsay::host {

/// Forks twice, and returns only in the grandchild. The other two processes become guards. Each forwards
/// signals to its child, waits for it, kills all processes that it left behind, and exits as the child did.
/// The second guard has its own name and process group, so it survives a SIGKILL sent to Hearsay by name or
/// by group. Call this before starting any thread. Later calls do nothing.
///
/// If the calling process already has children, it forks once more and only waits, so that no guard kills
/// those children.
void be_guarded();

/// Returns the canonical path of the system's temporary directory, which TMPDIR may name.
std::filesystem::path temporary_directory();

/// Creates a temporary directory. The guard removes it when Hearsay has ended, for whatever reason. Without a
/// guard, the caller must remove it. Throws `CannotRun`.
std::string make_directory();

/// Creates a directory whose path is `prefix` followed by six random characters. Throws `CannotRun`.
std::string make_directory(const std::string& prefix);

/// Asks the guard to also remove the directory `path`, unless another process holds a lock on it by then.
/// Returns the path of a link, which the caller unlinks to cancel the request. Returns an empty string if
/// there is no guard.
std::string register_directory_for_cleanup(const std::string& path);

/// Kills all descendants of this process, even those that have detached from their parents.
void end_descendants();

/// A scope guard that kills all processes that nodes have left behind.
struct CleanupGuard {
  CleanupGuard() = default;
  ~CleanupGuard() { end_descendants(); }
  CleanupGuard(const CleanupGuard&) = delete;
  CleanupGuard& operator=(const CleanupGuard&) = delete;
};

}  // namespace hearsay::host
