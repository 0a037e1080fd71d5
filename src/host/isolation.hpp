#pragma once

// Isolates the programs of one simulated machine from the user's files, and from the files of other machines.
// They run in their own mount, PID and IPC namespaces, where the real machine allows that.

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "host/descriptor.hpp"
#include "host/mounts.hpp"
#include "host/node_directory.hpp"

namespace hearsay::host {

class ProcessTable;

inline constexpr std::string_view kToAllowNamespaces =
    "In Docker, add --security-opt seccomp=unconfined --security-opt apparmor=unconfined --tmpfs /tmp:exec. "
    "On "
    "Ubuntu, set kernel.apparmor_restrict_unprivileged_userns=0";

/// Returns how much isolation the real machine supports. The first call finds out by trying each level.
IsolationLevel supported_isolation_level();

class Isolation {
 public:
  /// Creates the namespaces of a node that does not run in a container image. Call `NodeDirectory::make`
  /// right before, and do not replace the directories that it made while the namespaces are in use.
  /// `generation` must differ each time for the same node, since it names the overlays' work directories,
  /// which cannot be reused. Throws `CannotRun` if the real machine refuses.
  Isolation(const NodeDirectory& directory, std::uint32_t generation);

  /// Creates the namespaces of a node in an image, from the result of `mounts_of_image`. The user namespace
  /// has a single user, who is root in it.
  Isolation(const NodeDirectory& directory, std::vector<Mount> of_image);

  /// Uses Landlock instead of namespaces. Every write fails unless it goes to the node's own files, to the
  /// real paths that the description lists as `shared`, or to `log`. Throws `CannotRun` if Landlock is
  /// unsupported, too.
  Isolation(const NodeDirectory& directory, const std::filesystem::path& log);

  /// Throws `CannotRun` if the real machine cannot run container images.
  static void check_for_images();

  /// Moves the calling process into the isolation. Call this in a new process, before `execve`. It does not
  /// allocate. Returns false if it fails.
  ///
  /// The working directory keeps its path. It may be hidden by a private path, where the node has its own,
  /// initially empty directory instead of the real one. The process then moves to that private path. Only the
  /// children of the process are in the PID namespace.
  bool enter() const;

  /// The machine's PID namespace. Null if the real machine refuses to create it, or to mount its /proc.
  const std::shared_ptr<ProcessTable>& process_table() const { return process_table_; }

 private:
  Descriptor users_;  // The user namespace. Open only if one was needed for the right to mount.
  Descriptor mounts_;
  Descriptor objects_;
  Descriptor rules_;   // The Landlock ruleset. Open only if no namespaces are used.
  std::string start_;  // The working directory to restore after entering the namespaces.
  /// The private path (see `enter`) at or above `start_`, if there is one. `enter` falls back on it.
  std::string above_start_;
  std::shared_ptr<ProcessTable> process_table_;
};

}  // namespace hearsay::host
