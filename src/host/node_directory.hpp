#pragma once

// Where the files of a node are. It has its folder, which also keeps its private paths, a temporary folder,
// and a layer above some real folders. So a file has the path that programs see, and a place at which Hearsay
// finds it.

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay::host {

/// What a path is to a node.
enum class Area : std::uint8_t {
  real,          ///< The node may only read it.
  node_private,  ///< It lies in the node's folder, its temporary folder or a private path.
  layer,         ///< The node sees the real files, and its changes go to its layer.
  memory,        ///< It lies in the node's /dev/shm.
  shared,        ///< The node changes the real files, and no fault takes them.
};

/// Each canonical path has the area of the nearest key at or above it. Without one, it is real.
using Areas = std::map<std::filesystem::path, Area>;

class NodeDirectory {
 public:
  using Path = std::filesystem::path;

  /// `path` is canonical, and lies in the folder of the run. Throws CannotRun if a private path has a loop of
  /// links. Programs find all other files below `root`, which is that of an image or of the real machine.
  explicit NodeDirectory(Path path, const std::vector<std::string>& private_paths = {}, Path root = "/",
                         Areas areas = {});

  const Path& root() const { return root_; }
  bool is_in_image() const { return root_ != "/"; }

  const Path& path() const { return path_; }
  Path of_run() const { return path_.parent_path(); }

  /// They are canonical, and none lies below another.
  const std::set<Path>& private_paths() const { return private_paths_; }

  /// The private path that is this canonical path, or lies above it.
  std::optional<Path> private_above(const Path& seen) const;

  /// The areas outside of the private paths, and of the folder of the run.
  const Areas& areas() const { return areas_; }
  Area area_of(const Path& seen) const;

  /// Whether the node leaves its assertions or its counters of coverage there. No fault takes those.
  bool is_for_hearsay(const Path& seen) const;

  /// The place of what programs see at a canonical path. Nothing if its area is not `node_private`.
  std::optional<Path> place_of(const Path& seen) const;

  /// The same, also for the area `layer`. A file has that place once the node has changed it.
  std::optional<Path> place_on_disk(const Path& seen) const;

  /// The folders that have all these places, and the one of them that has those of the layer.
  std::vector<Path> directories_on_disk() const;
  Path changed_in_layer() const;

  /// The place of a canonical path, if it were private.
  Path inside(const Path& seen) const { return path_ / "private" / seen.relative_path(); }

  /// The path at which programs see a place.
  Path seen_at(const Path& place) const;

  /// What users call a place: its path in the folder, or else the path that programs see.
  std::string name_of(const Path& place) const;

  /// Makes the folders, and the places of the private paths. Returns what is new. Throws CannotRun.
  std::vector<Path> make() const;

  /// Whether programs find this file. `name` is in the folder, or is a path below a private one.
  bool has(const std::string& name) const;

  /// Writes such a file. Follows the links of the node as its programs do, but replaces a link that leads
  /// away from the node's own files. Returns the places that have changed. Throws CannotRun.
  std::vector<Path> write(const std::string& name, std::string_view text) const;

 private:
  std::optional<Path> resolved(const Path& seen) const;
  Path place_to_write(const std::string& name) const;

  Path path_;
  Path temporary_;
  Path root_;
  std::set<Path> private_paths_;
  Areas areas_;
  std::vector<Path> covered_;  // the keys of the area `layer`. The index of each names its folder of changes
};

/// These folders lie beside that of a node. TMPDIR names the first. The second has the parts of its layer.
inline std::string temporary_directory_of(const std::string& node_directory) {
  return node_directory + ".tmp";
}
inline std::filesystem::path layer_of(const std::string& node_directory) { return node_directory + ".layer"; }

/// The file for the assertions of the node that has this folder. No fault hits it.
inline std::string assertions_of(const std::string& node_directory) { return node_directory + ".assert/all"; }

/// Returns the folder in which the nodes of a run leave their counters of coverage.
inline std::filesystem::path counters_in(const std::filesystem::path& directory_of_run) {
  return directory_of_run / ".coverage";
}

/// Whether a canonical path is this folder, or lies below it.
bool is_within(const std::filesystem::path& path, const std::filesystem::path& directory);

/// Returns the entry that decides the area of a canonical path, or the end.
Areas::const_iterator area_above(const Areas& areas, const std::filesystem::path& seen);

/// What users call a canonical path of the real machine: "./data" in the working folder, or else the path.
std::string short_name_of(const std::filesystem::path& seen);

}  // namespace hearsay::host
