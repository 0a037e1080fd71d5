#pragma once

// Paths such as /data, which one machine has for itself. Its programs run in a mount namespace, where each of
// these paths shows a folder of the node. The real machine does not change, and need not have the path.

#include <string>
#include <vector>

#include "host/descriptor.hpp"

namespace hearsay::host {

class PrivatePaths {
 public:
  /// Where the folder of a node keeps what is at a private path.
  static std::string place_of(const std::string& path, const std::string& folder) {
    return folder + "/private" + path;
  }

  /// Makes the namespace. The place of each path must be a folder, and stay the same one. Throws CannotRun
  /// if the machine does not allow namespaces.
  PrivatePaths(const std::vector<std::string>& paths, const std::string& folder);

  static bool are_allowed();

  /// Call this in a new process, before exec. It allocates nothing. Returns false if it fails. The process
  /// stays in the folder of the same name.
  bool enter() const;

 private:
  Descriptor users_;  // if only a user namespace gave the right to mount
  Descriptor mounts_;
  std::string start_;  // the folder in which Hearsay was started
};

}  // namespace hearsay::host
