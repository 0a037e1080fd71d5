#pragma once

// The folder of a node. It also keeps what the node has at its private paths. So a file has the path that
// programs see, and a place at which Hearsay finds it.

#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay::host {

class NodeFolder {
 public:
  using Path = std::filesystem::path;

  /// `path` is canonical, and lies in the folder of the run. Throws CannotRun if a private path has a loop of
  /// links. Programs find all other files below `root`, which is that of an image or of the real machine.
  explicit NodeFolder(Path path, const std::vector<std::string>& private_paths = {}, Path root = "/");

  const Path& root() const { return root_; }

  const Path& path() const { return path_; }
  Path of_run() const { return path_.parent_path(); }

  /// They are canonical, and none lies below another.
  const std::set<Path>& private_paths() const { return private_paths_; }

  /// The private path that is this canonical path, or lies above it.
  std::optional<Path> private_above(const Path& seen) const;

  /// The place of what programs see at a canonical path. Nothing if that is not the node's own.
  std::optional<Path> place_of(const Path& seen) const;

  /// The place of a canonical path, if it were private.
  Path inside(const Path& seen) const { return path_ / "private" / seen.relative_path(); }

  /// What users call a place: its private path, or else its path in the folder.
  std::string name_of(const Path& place) const;

  /// Makes the folder, and the places of the private paths. Returns what is new. Throws CannotRun.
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
  Path root_;
  std::set<Path> private_paths_;
};

/// Whether a canonical path is this folder, or lies below it.
bool is_within(const std::filesystem::path& path, const std::filesystem::path& folder);

}  // namespace hearsay::host
