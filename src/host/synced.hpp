#pragma once

// What is synced of a folder. No data is copied: a file keeps the length that it had when it was last synced,
// and a folder keeps its names. An open descriptor keeps a file alive that the program has since deleted or
// replaced. So overwritten bytes survive, which a real disk may also allow.

#include <sys/stat.h>

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "host/descriptor.hpp"

namespace hearsay::host {

class SyncedData {
 public:
  /// All that the folder has now is synced. Its path must be canonical.
  explicit SyncedData(std::filesystem::path folder);

  /// A file keeps its length, and a folder its names. Each also keeps its own path. With `until`, a file
  /// keeps only so many bytes, or as many as before. `path` may be /proc/PID/fd/N. Returns false if it is a
  /// file outside of the folder.
  bool sync(const std::filesystem::path& path, std::optional<off_t> until = {});
  void sync_all();

  /// What the folder has beyond that: `the last 9 bytes of "journal"`.
  /// `name` gives what users call a path.
  using Name = std::function<std::string(const std::filesystem::path&)>;
  std::vector<std::string> losses(const Name& name) const;

  /// Takes that from the folder. Afterwards this object is of no use.
  void restore() const;

  /// Why some file is not held; empty: all are.
  const std::string& error() const { return error_; }

 private:
  using Place = std::pair<ino_t, std::string>;  // a folder, and a name in it

  /// What would be left of a file or a folder.
  struct Kept {
    std::set<Place> places = {};
    off_t length = 0;
    Descriptor handle = {};
    mode_t mode = 0;
    std::map<std::string, ino_t> names = {};
    Descriptor changes =
        {};  // of a large folder: inotify tells which names have changed since they were kept
  };

  bool keep_path(const std::filesystem::path& path);
  ino_t keep_name(ino_t folder, const std::filesystem::path& path);
  void keep_names(ino_t folder, const std::filesystem::path& path);
  void drop(const Place& place, ino_t file);
  void forget(ino_t file);
  void compare(const Kept& folder, const std::filesystem::path& path, const Name& name_of,
               std::vector<std::string>& losses) const;
  struct Rebuilt;
  void rebuild(const Kept& folder, const std::filesystem::path& path, Rebuilt& rebuilt) const;

  std::filesystem::path folder_;
  ino_t root_ = 0;
  std::map<ino_t, Kept> kept_;
  std::map<ino_t, off_t> nameless_;  // the lengths of files that had no name when they were synced
  std::vector<ino_t> dropped_;       // that may have lost their last place
  std::string error_;
};

}  // namespace hearsay::host
