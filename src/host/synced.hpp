#pragma once

// Tracks the durable state of some directory trees, and can roll them back to it.
//
// For a file, it records the length at the last sync, and the old value of the bytes overwritten since. For a
// directory, it records the entries. It holds a descriptor for each file, which keeps the file alive if the
// program deletes or replaces it.

#include <sys/stat.h>

#include <filesystem>
#include <functional>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/random.hpp"
#include "host/descriptor.hpp"
#include "host/old_bytes.hpp"

namespace hearsay::host {

/// The bytes [from, to) of a file. The default is the whole file.
struct ByteRange {
  off_t from = 0;
  off_t to = std::numeric_limits<off_t>::max();
};

class SyncedData {
 public:
  /// The current content of `directories` counts as synced. Their paths must be canonical. Programs can write
  /// to the `mapped` files without a system call, so all bytes of those are saved in advance. `mapped` must
  /// outlive this object.
  SyncedData(const std::vector<std::filesystem::path>& directories, const std::set<ino_t>& mapped);

  void before_write(ino_t file, ByteRange bytes);

  /// Makes the `bytes` of a file, or the entries of a directory, durable, together with its path. A file's
  /// durable length grows to the end of `bytes`, and to at least `min_length`, but never beyond its size.
  /// `path` may be /proc/PID/fd/N. A file outside the tracked directories is ignored.
  void sync(const std::filesystem::path& path, ByteRange bytes = {}, off_t min_length = 0);
  void sync_all();
  void sync_all_in(const std::filesystem::path& top);

  /// Makes the new directory `copy` inherit the synced state of `old`, as if `old` had been renamed.
  void hand_over(const std::filesystem::path& old, const std::filesystem::path& copy);

  /// Returns the durable content of the bytes of a regular file that are not synced. Appended bytes count as
  /// zeros.
  OldBytes undo_log_of(const std::filesystem::path& path) const;

  /// `losses` describes each change that is not durable, such as `the last 9 bytes of "journal"`. `name`
  /// converts a path to the name to show to users.
  using Name = std::function<std::string(const std::filesystem::path&)>;
  std::vector<std::string> losses(const Name& name) const;

  /// Makes a random part of each file's unsynced bytes durable, in whole sectors: any of the overwritten
  /// ones, and a prefix of the appended ones, as in ext4. The draws depend only on `key` and on the `name` of
  /// the file.
  void tear(const RandomKey& key, const Name& name);

  /// `restore` rolls the directories back to their durable state, after which this object must not be used.
  /// It calls `replaced` for each file or directory that it replaces with a copy.
  using Replaced = std::function<void(const std::filesystem::path& old, const std::filesystem::path& copy)>;
  void restore(const Replaced& replaced) const;

  /// The reason why some file could not be tracked, or an empty string if all are.
  const std::string& error() const { return error_; }

 private:
  using Place = std::pair<ino_t, std::string>;  // A directory entry: the directory's inode, and a name.

  /// The durable state of a file or a directory.
  struct Kept {
    std::set<Place> places = {};
    off_t length = 0;
    OldBytes overwritten = {};
    Descriptor handle = {};
    mode_t mode = 0;
    bool hides_real = false;  // Whether it is an opaque overlay directory, which hides the real one.
    std::map<std::string, ino_t> names = {};
    // For a large directory: an inotify descriptor that reports the names changed since the last sync.
    Descriptor changes = {};
  };

  bool keep_path(const std::filesystem::path& path);
  ino_t keep_name(ino_t directory, const std::filesystem::path& path);
  void keep_names(ino_t directory, const std::filesystem::path& path);
  void drop(const Place& place, ino_t file);
  void forget(ino_t file);
  void tear_file(const std::filesystem::path& path, const RandomKey& key);
  void compare(const Kept& directory, const std::filesystem::path& path, const Name& name_of,
               std::vector<std::string>& losses) const;
  struct Rebuilt;
  void rebuild(const Kept& directory, const std::filesystem::path& path, Rebuilt& rebuilt) const;

  std::map<std::filesystem::path, ino_t> roots_;
  const std::set<ino_t>* mapped_;
  std::map<ino_t, Kept> kept_;
  std::map<ino_t, off_t> nameless_;  // The durable lengths of files that were synced while they had no name.
  std::vector<ino_t> dropped_;       // The files that may have lost their last durable name.
  std::string error_;
};

}  // namespace hearsay::host
