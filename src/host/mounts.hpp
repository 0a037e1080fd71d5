#pragma once

// Decides which parts of the real file system a node may change, and plans the mounts that enforce this. A
// node's "layer" is the upper directory of its overlays, which receives its changes to the user's files.

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "host/node_directory.hpp"

namespace hearsay::host {

/// One mount operation in building the root file system of a node.
struct Mount {
  enum class Kind : std::uint8_t {
    bind,     ///< Bind-mounts the real directory or file `source`, with the mounts below it.
    overlay,  ///< Mounts an overlay with the options in `source`.
    memory,
    directory,  ///< Creates a directory in a tmpfs, as the mount point of a later mount.
    seal,       ///< Makes the mount at `path` read-only, but not the mounts below it.
  };
  std::string path;
  std::string source = {};
  Kind kind = Kind::bind;
  bool is_read_only = false;
  /// Whether the mount may fail because the user has removed its source in the meantime.
  bool may_vanish = false;
};

/// How much file system isolation the real machine supports: none, mount namespaces, or also overlays
/// ("layers").
enum class IsolationLevel : std::uint8_t {
  none,
  namespaces,
  layers,
  /// An overlay may also cover a directory with mounts below it, such as "/". That needs CAP_SYS_ADMIN.
  wide_layers,
};

/// Returns how a node may use each part of the real file system (see `Area`). Its overlays cover the
/// `working_directories`, the home directory, /tmp and /var/tmp, and with `IsolationLevel::wide_layers`
/// nearly everything. The `shared` paths stay real and writable. All paths are canonical.
Areas areas_for(IsolationLevel privacy, const std::vector<std::filesystem::path>& working_directories,
                const std::vector<std::filesystem::path>& shared);

/// Returns the mount point that keeps an overlay from covering the canonical path `seen`, if there is one. An
/// overlay hides the mounts below its directory, and only root may hide mounts.
std::optional<std::filesystem::path> mount_that_prevents_layer(const std::filesystem::path& seen);

/// Excludes the real machine's bound Unix sockets from the overlays in `areas`, since a socket does not work
/// through an overlay.
void show_real_sockets(Areas& areas);

/// Creates the mount points for a node that does not run in a container image, and returns the mounts that
/// build its root. Call `NodeDirectory::make` first, so that the node's own directories exist. Each call for
/// the same node needs a new `generation`, since an overlay's work directory cannot be reused. Throws
/// `CannotRun`.
std::vector<Mount> mounts_for(const NodeDirectory& directory, std::uint32_t generation);

/// Returns an overlay that shows the directories `lower` at `path`, and stores changes on the node's disk.
/// Creates its upper and work directories.
Mount overlay_for(const NodeDirectory& directory, const std::filesystem::path& path,
                  const std::vector<std::filesystem::path>& lower, std::uint32_t generation);

}  // namespace hearsay::host
