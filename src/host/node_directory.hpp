#pragma once

// Maps the paths that a node sees to the real paths where its files are stored.
//
// A node's disk has three parts: its directory, its temporary directory, and its "layer". The directory also
// stores the content of its "private paths": paths such as /var/lib/app at which each node sees its own
// directory instead of the real one. The layer is the upper directory of the overlays that cover some real
// directories.
//
// So each file has two paths. In the host, `seen` is the path that the node's programs use, and `place` is
// the backing path, at which Hearsay finds the file.

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay::host {

/// How a node may use a path, and where its changes are stored.
enum class Area : std::uint8_t {
  real,          ///< A real file, which the node may only read.
  node_private,  ///< In the node's directory, its temporary directory or a private path.
  layer,         ///< Under an overlay: the node sees the real files, and its changes go to its own disk.
  memory,        ///< In the node's /dev/shm.
  shared,        ///< A real file that the node may change. No fault affects it.
};

/// A canonical path has the area of the nearest key at or above it. Without such a key, it has `Area::real`.
using Areas = std::map<std::filesystem::path, Area>;

class NodeDirectory {
 public:
  using Path = std::filesystem::path;

  /// `path` is the node's directory. It must be canonical, and directly in the run's directory. `root` is
  /// where all other files come from: an image, or the real machine. Throws `CannotRun` if a private path
  /// contains a loop of symbolic links.
  explicit NodeDirectory(Path path, const std::vector<std::string>& private_paths = {}, Path root = "/",
                         Areas areas = {});

  const Path& root() const { return root_; }
  bool is_in_image() const { return root_ != "/"; }

  const Path& path() const { return path_; }
  Path of_run() const { return path_.parent_path(); }

  /// The paths at which the node has its own, initially empty directory. They are canonical, and none is
  /// below another.
  const std::set<Path>& private_paths() const { return private_paths_; }

  /// Returns the private path that is at or above the canonical path `seen`, if there is one.
  std::optional<Path> private_above(const Path& seen) const;

  /// How the node may use the paths that are neither private nor in the run's directory.
  const Areas& areas() const { return areas_; }
  Area area_of(const Path& seen) const;

  /// Whether `seen` is where the node's program reports its assertions or code coverage to Hearsay. No fault
  /// affects those files.
  bool is_for_hearsay(const Path& seen) const;

  /// Returns the backing path of the canonical path `seen`. Returns nothing unless it is in
  /// `Area::node_private`.
  std::optional<Path> place_of(const Path& seen) const;

  /// Like `place_of`, but also for `Area::layer`. There, the backing file exists only once the node has
  /// changed the file.
  std::optional<Path> place_on_disk(const Path& seen) const;

  /// `directories_on_disk` returns the real directories that contain all backing paths. `changed_in_layer`
  /// returns the one that contains the overlays' upper directories.
  std::vector<Path> directories_on_disk() const;
  Path changed_in_layer() const;

  /// Returns the backing path that the canonical path `seen` would have if it were private.
  Path inside(const Path& seen) const { return path_ / "private" / seen.relative_path(); }

  /// Returns the path at which programs see the backing path `place`.
  Path seen_at(const Path& place) const;

  /// Returns the name of the backing path `place` for messages: relative to the node's directory if it is in
  /// there, and otherwise the path that programs see.
  std::string name_of(const Path& place) const;

  /// Creates the node's directories, including those behind its private paths. Returns the new ones. Throws
  /// `CannotRun`.
  std::vector<Path> make() const;

  /// Whether the node's programs find the file `name`. It is relative to the node's directory, or is an
  /// absolute path below a private path.
  bool has(const std::string& name) const;

  /// Writes the file `name`, which is given as for `has`. Follows the node's symbolic links as its programs
  /// would, but replaces a link that leads outside the node's own files. Returns the backing paths that have
  /// changed. Throws `CannotRun`.
  std::vector<Path> write(const std::string& name, std::string_view text) const;

 private:
  std::optional<Path> resolved(const Path& seen) const;
  Path place_to_write(const std::string& name) const;

  Path path_;
  Path temporary_;
  Path root_;
  std::set<Path> private_paths_;
  Areas areas_;
  // The keys of `areas_` that have `Area::layer`. The index of each is the name of its upper directory.
  std::vector<Path> covered_;
};

/// Return two siblings of a node's directory: its TMPDIR, and the directory that stores its overlays.
inline std::string temporary_directory_of(const std::string& node_directory) {
  return node_directory + ".tmp";
}
inline std::filesystem::path layer_of(const std::string& node_directory) { return node_directory + ".layer"; }

/// Returns the file to which a node writes its assertions. No fault affects it.
inline std::string assertions_of(const std::string& node_directory) { return node_directory + ".assert/all"; }

/// Returns the directory in which the nodes of a run write their coverage counters.
inline std::filesystem::path counters_in(const std::filesystem::path& directory_of_run) {
  return directory_of_run / ".coverage";
}

/// Whether the canonical `path` is `directory`, or is below it.
bool is_within(const std::filesystem::path& path, const std::filesystem::path& directory);

/// Returns the entry that determines the area of the canonical path `seen`, or `areas.end()`.
Areas::const_iterator area_above(const Areas& areas, const std::filesystem::path& seen);

/// Shortens a canonical path for messages: "./data" if it is in the working directory, and otherwise the full
/// path.
std::string short_name_of(const std::filesystem::path& seen);

}  // namespace hearsay::host
