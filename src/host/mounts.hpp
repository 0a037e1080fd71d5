#pragma once

// What a node sees of the real machine, and the mounts that show it so.

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "host/node_directory.hpp"

namespace hearsay::host {

/// One step in building the root of a node.
struct Mount {
  enum class Kind : std::uint8_t {
    bind,     ///< shows the real folder or file `source`, with the mounts below it
    overlay,  ///< `source` has its options
    memory,
    directory,  ///< makes a folder in memory, for a later mount
    seal,       ///< makes the mount at `path` read-only, but none below it
  };
  std::string path;
  std::string source = {};
  Kind kind = Kind::bind;
  bool is_read_only = false;
  bool may_vanish = false;  ///< Its source belongs to the user, who may remove it meanwhile.
};

/// How much the real machine can give a node for itself.
enum class Privacy : std::uint8_t {
  none,
  namespaces,
  layers,
  wide_layers,  ///< A layer may also cover a folder with mounts below it, such as "/". That takes
                ///< CAP_SYS_ADMIN.
};

/// Returns the areas of a node that works in these folders. Its layer covers them, the home folder, /tmp and
/// /var/tmp, and with wide layers nearly all. All paths are canonical.
Areas areas_for(Privacy privacy, const std::vector<std::filesystem::path>& working_directories,
                const std::vector<std::filesystem::path>& shared);

/// Returns the mount that keeps a layer from covering this canonical path. An overlay does not show the
/// mounts below its directory, and only root may hide them.
std::optional<std::filesystem::path> mount_that_prevents_layer(const std::filesystem::path& seen);

/// A socket does not work through an overlay. So this takes those out of the layer on which a process
/// listens.
void show_real_sockets(Areas& areas);

/// Prepares the mounts of a node outside of an image. Its private paths must exist. Each call for one layer
/// needs another `generation`. Throws CannotRun.
std::vector<Mount> mounts_for(const NodeDirectory& directory, std::uint32_t generation);

/// Prepares an overlay that shows `lower` at `path`, and puts changes into the node's layer.
Mount overlay_for(const NodeDirectory& directory, const std::filesystem::path& path,
                  const std::vector<std::filesystem::path>& lower, std::uint32_t generation);

}  // namespace hearsay::host
