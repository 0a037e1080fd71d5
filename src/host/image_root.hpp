#pragma once

// The root of a node that runs in an image: an overlay of that image, with a few mounts on it.
//
// Nodes have no PID namespace, since `wait4` for one child would leave virtual time there. So the host only
// shows the first process as process 1. The kernel knows one user in a container, and
// `host/syscalls/users.cpp` keeps the ids of each process.

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "host/node_folder.hpp"

namespace hearsay::host {

/// The new root shows a folder or a file of the real machine at this path.
struct BindMount {
  std::string path;
  std::string source;
  bool may_vanish = false;  ///< Its source belongs to the user, who may remove it meanwhile.
};

struct ImageRoot {
  std::string overlay;  ///< These are the options of its mount.
  std::vector<BindMount> plan;
};

/// Returns the folder with all that the node has changed in its image. It lies beside the node's folder, so
/// it loses no power.
std::filesystem::path layer_of(const std::filesystem::path& node_folder);

/// Returns the folder in which the nodes of a run leave their counters of coverage.
inline std::filesystem::path counters_in(const std::filesystem::path& folder_of_run) {
  return folder_of_run / ".coverage";
}

/// Prepares the root for one life of the node, whose private paths must exist. `shared` gives real folders by
/// their canonical paths in the image. The root also gets the folder `start`. Throws CannotRun.
ImageRoot image_root_for(const NodeFolder& folder,
                         const std::map<std::filesystem::path, std::filesystem::path>& shared,
                         const std::filesystem::path& start, std::uint32_t incarnation);

}  // namespace hearsay::host
