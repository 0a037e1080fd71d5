#pragma once

// A node has one disk, but its areas are different mounts. The kernel renames and links nothing between
// those, and renames no folder that an overlay shows from below. So Hearsay does that among the places of the
// files. A file keeps its inode, and with it its open descriptors and what is synced of it.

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

  /// Hearsay sees below `root` what the node's programs see.
  Mover(Disk& disk, std::string root) : disk_(disk), root_(std::move(root)) {}

  /// Whether the kernel would refuse what Linux does on one file system. All paths are canonical.
  bool is_needed(const Path& from, const Path& to, Mode mode) const;

  /// Both return 0, or the error of Linux, and throw CannotRun for what cannot move. Call `check` first.
  int check(const Path& from, const Path& to, Mode mode) const;
  int move(const Path& from, const Path& to, Mode mode) const;

  /// The first change of a real file copies it into the layer. No loss of power may leave half of that copy,
  /// so this has it made now.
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
