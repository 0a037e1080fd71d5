#pragma once

// Emulates renames and hard links that would work on a single disk, but fail on a node's mounts.
//
// The kernel refuses to rename or link across mounts, and to rename a directory from the lower layer of an
// overlay. So Hearsay performs the operation on the backing files, outside the mounts. A file keeps its
// inode, and so its open descriptors and its synced state.

#include <cstdint>
#include <filesystem>
#include <string>
#include <utility>

#include "host/disk.hpp"

namespace hearsay::host {

class Mover {
 public:
  using Path = std::filesystem::path;
  enum class Mode : std::uint8_t { replace, keep_existing, exchange, link };

  /// `root` is the path below which Hearsay sees the node's view of the file system, such as /proc/PID/root.
  Mover(Disk& disk, std::string root) : disk_(disk), root_(std::move(root)) {}

  /// Whether the operation must be emulated, since the kernel would refuse it only because of the mounts. All
  /// paths are canonical, as the node sees them.
  bool is_needed(const Path& from, const Path& to, Mode mode) const;

  /// `check` validates the operation, and `move` then performs it. Both return 0 or the errno that Linux
  /// would give, and throw `CannotRun` if the operation cannot be emulated.
  int check(const Path& from, const Path& to, Mode mode) const;
  int move(const Path& from, const Path& to, Mode mode) const;

  /// Makes the overlay copy the real file at the path `seen` to its upper layer now, and records the copy as
  /// synced to disk. The overlay would otherwise copy it at the first change, and a simulated power failure
  /// could then discard part of the file's original content.
  void copy_into_layer(const Path& seen) const;

 private:
  Path view_of(const Path& seen) const { return root_ + seen.native(); }
  Path place_of(const Path& seen) const { return disk_.directory().place_on_disk(seen).value_or(seen); }
  bool is_in_layer(const Path& seen) const { return disk_.directory().area_of(seen) == Area::layer; }

  void require_own_copy(const Path& seen) const;
  int add_name(const Path& from, const Path& to) const;
  int take_out(const Path& seen, const Path& staged) const;
  int take_directory_out_of_layer(const Path& seen, const Path& staged) const;
  int put_in(const Path& staged, const Path& seen) const;

  Disk& disk_;
  std::string root_;
};

}  // namespace hearsay::host
