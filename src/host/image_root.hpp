#pragma once

// The root file system of a node that runs in a container image: an overlay on the image, with a few mounts
// on top.
//
// Two other traits of a container are emulated. syscalls/identity.hpp shows the first process as process 1.
// syscalls/users.cpp keeps the user and group of each process, since the user namespace has only one real
// user.

#include <cstdint>
#include <filesystem>
#include <map>
#include <vector>

#include "host/mounts.hpp"
#include "host/node_directory.hpp"

namespace hearsay::host {

/// Returns how a node in an image may use each path (see `Area`): one overlay covers its whole root, so all
/// its changes go to its own disk.
inline Areas areas_of_image() { return {{"/", Area::layer}}; }

/// What is mounted in a container in addition to its image. All paths are canonical within the image.
struct ImageLayout {
  /// Bind mounts: each path in the container, with its real directory.
  std::map<std::filesystem::path, std::filesystem::path> shared = {};
  /// Each volume, and whether it is read-only. "/" stands for the image.
  std::map<std::filesystem::path, bool> volumes = {};
  std::filesystem::path start = "/";  ///< The working directory, which is created if it is missing.
};

/// Creates the mount points for one incarnation of the node, and returns the mounts that build its root. Call
/// `NodeDirectory::make` first, so that the directories behind its volumes exist. Throws `CannotRun`.
std::vector<Mount> mounts_of_image(const NodeDirectory& directory, const ImageLayout& layout,
                                   std::uint32_t incarnation);

}  // namespace hearsay::host
