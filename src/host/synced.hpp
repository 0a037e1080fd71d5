#pragma once

// What is synced of some folders. A file keeps the length that it had when it was last synced, and the bytes
// that were overwritten since. A folder keeps its names. An open descriptor keeps a file alive that the
// program has since deleted or replaced.

#include <sys/stat.h>

#include <filesystem>
#include <functional>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "host/descriptor.hpp"
#include "host/old_bytes.hpp"

namespace hearsay::host {

/// By default, it is the whole file.
struct ByteRange {
  off_t from = 0;
  off_t to = std::numeric_limits<off_t>::max();
};

class SyncedData {
 public:
  /// All that the folders have now is synced. Their paths must be canonical. Programs may write to the
  /// `mapped` files unseen, so all bytes of those are copied. That set must outlive this object.
  SyncedData(const std::vector<std::filesystem::path>& directories, const std::set<ino_t>& mapped);

  void before_write(ino_t file, ByteRange bytes);

  /// A file keeps these bytes, and a folder its names. Each also keeps its own path. The file keeps its
  /// length up to the end of the bytes, and up to `min_length`. `path` may be /proc/PID/fd/N. A file outside
  /// of the folders is ignored.
  void sync(const std::filesystem::path& path, ByteRange bytes = {}, off_t min_length = 0);
  void sync_all();
  void sync_all_in(const std::filesystem::path& top);

  /// A new folder takes the part of an old one, as if that were renamed.
  void hand_over(const std::filesystem::path& old, const std::filesystem::path& copy);

  /// What the folders have beyond that: `the last 9 bytes of "journal"`.
  /// `name` gives what users call a path.
  using Name = std::function<std::string(const std::filesystem::path&)>;
  std::vector<std::string> losses(const Name& name) const;

  /// Takes that from the folders. Afterwards this object is of no use. `replaced` hears of each file and
  /// folder whose place a copy takes.
  using Replaced = std::function<void(const std::filesystem::path& old, const std::filesystem::path& copy)>;
  void restore(const Replaced& replaced) const;

  /// Why some file is not held; empty: all are.
  const std::string& error() const { return error_; }

 private:
  using Place = std::pair<ino_t, std::string>;  // a folder, and a name in it

  /// What would be left of a file or a folder.
  struct Kept {
    std::set<Place> places = {};
    off_t length = 0;
    OldBytes overwritten = {};
    Descriptor handle = {};
    mode_t mode = 0;
    bool hides_real = false;  // A folder in a layer does not show the real one.
    std::map<std::string, ino_t> names = {};
    Descriptor changes =
        {};  // of a large folder: inotify tells which names have changed since they were kept
  };

  bool keep_path(const std::filesystem::path& path);
  ino_t keep_name(ino_t directory, const std::filesystem::path& path);
  void keep_names(ino_t directory, const std::filesystem::path& path);
  void drop(const Place& place, ino_t file);
  void forget(ino_t file);
  void compare(const Kept& directory, const std::filesystem::path& path, const Name& name_of,
               std::vector<std::string>& losses) const;
  struct Rebuilt;
  void rebuild(const Kept& directory, const std::filesystem::path& path, Rebuilt& rebuilt) const;

  std::map<std::filesystem::path, ino_t> roots_;
  const std::set<ino_t>* mapped_;
  std::map<ino_t, Kept> kept_;
  std::map<ino_t, off_t> nameless_;  // the lengths of files that had no name when they were synced
  std::vector<ino_t> dropped_;       // that may have lost their last place
  std::string error_;
};

}  // namespace hearsay::host
