#pragma once

// Paths such as /data, which one machine has for itself. Its programs run in a mount namespace, where each of
// these paths shows a folder of the node. The real machine does not change, and need not have the path.

#include <string>

#include "host/descriptor.hpp"
#include "host/image_root.hpp"
#include "host/node_folder.hpp"

namespace hearsay::host {

class PrivatePaths {
 public:
  /// Makes the namespace. Call `make` of the folder right before. The place of each path must stay the same
  /// folder. Throws CannotRun if the machine does not allow namespaces.
  explicit PrivatePaths(const NodeFolder& folder);

  /// Makes the namespace of a node in an image. It has one user, who is root there.
  PrivatePaths(const NodeFolder& folder, ImageRoot root);

  static bool are_allowed();

  /// Throws CannotRun if this machine can run no image.
  static void check_for_images();

  /// Call this in a new process, before exec. It allocates nothing. Returns false if it fails. The process
  /// stays in the folder of the same name. If a private path hides that, it goes to the private path.
  bool enter() const;

 private:
  Descriptor users_;  // if only a user namespace gave the right to mount
  Descriptor mounts_;
  std::string start_;  // the folder in which Hearsay was started
  std::string above_start_;
};

}  // namespace hearsay::host
