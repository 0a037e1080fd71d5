#pragma once

// Keeps the programs of one machine from the real files, and from those of other machines. They run in
// namespaces for mounts, processes and System V objects, where the real machine allows that.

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

/// The first call tries what this machine allows.
Privacy privacy_of_machine();

class Isolation {
 public:
  /// Makes the namespaces. Call `make` of the folder right before. The places of its paths must stay the same
  /// folders. Throws CannotRun if the machine does not allow that.
  Isolation(const NodeDirectory& directory, std::uint32_t generation);

  /// Makes the namespaces of a node in an image. They have one user, who is root there.
  Isolation(const NodeDirectory& directory, std::vector<Mount> of_image);

  /// Needs no namespace: Landlock makes each change fail that is not to the node's own files, to shared ones,
  /// or to its `log`. Throws CannotRun if the machine lacks that, too.
  Isolation(const NodeDirectory& directory, const std::filesystem::path& log);

  /// Throws CannotRun if this machine can run no image.
  static void check_for_images();

  /// Call this in a new process, before exec. It allocates nothing. Returns false if it fails. The process
  /// stays in the folder of the same name. If a private path hides that, it goes to the private path.
  /// Only its children are in the process table.
  bool enter() const;

  /// Null if the machine refuses a PID namespace, or a /proc for it.
  const std::shared_ptr<ProcessTable>& process_table() const { return process_table_; }

 private:
  Descriptor users_;  // if only a user namespace gave the right to mount
  Descriptor mounts_;
  Descriptor objects_;
  Descriptor rules_;   // of Landlock
  std::string start_;  // the folder in which Hearsay was started
  std::string above_start_;
  std::shared_ptr<ProcessTable> process_table_;
};

}  // namespace hearsay::host
