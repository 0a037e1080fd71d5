#pragma once

// The root of a node that runs in an image: an overlay of that image, with a few mounts on it.
//
// Nodes have no PID namespace, since `wait4` for one child would leave virtual time there. So the host only
// shows the first process as process 1. The kernel knows one user in a container, and
// `host/syscalls/users.cpp` keeps the ids of each process.

#include <cstdint>
#include <filesystem>
#include <map>
#include <vector>

#include "host/mounts.hpp"
#include "host/node_directory.hpp"

namespace hearsay::host {

/// The layer of a node covers all of its image.
inline Areas areas_of_image() { return {{"/", Area::layer}}; }

/// What a container has besides its image. All paths are canonical in the image.
struct ImageLayout {
  std::map<std::filesystem::path, std::filesystem::path> shared = {};  ///< Each path shows this real folder.
  std::map<std::filesystem::path, bool> volumes = {};  ///< True: it is read-only. "/" is the image.
  std::filesystem::path start = "/";                   ///< This folder must exist.
};

/// Prepares the root for one life of the node, whose private paths must exist. Throws CannotRun.
std::vector<Mount> mounts_of_image(const NodeDirectory& directory, const ImageLayout& layout,
                                   std::uint32_t incarnation);

}  // namespace hearsay::host
