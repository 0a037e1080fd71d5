#pragma once

// What a loss of power leaves of a node's folder. No data is copied: a file keeps the length that it had when
// it was last synced, and a folder keeps its names. A hard link keeps a file alive that the program has since
// deleted or replaced. So overwritten bytes survive, which a real disk may also allow.

#include <sys/stat.h>

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "host/descriptor.hpp"

namespace hearsay::host {

class Disk {
 public:
  /// All that the folder has now is synced. The disk keeps its links in a folder beside it. Programs
  /// also reach the folder by its private paths.
  explicit Disk(const std::filesystem::path& folder, const std::vector<std::string>& private_paths = {});
  ~Disk();
  Disk(const Disk&) = delete;
  Disk& operator=(const Disk&) = delete;

  /// A file keeps its length, and a folder its names. Each also keeps its own path. `path` may be
  /// /proc/PID/fd/N.
  void sync(const std::filesystem::path& path);
  void sync_all();

  /// The same for all later writes to the file.
  void sync_always(const std::filesystem::path& path);

  /// From now on, a loss of power takes nothing.
  void keep_all(const std::string& why) { why_all_is_kept_ = why; }

  /// Takes from the folder what was not synced. No program may use it now. Returns what is gone: `the last 9
  /// bytes of "journal"`. Empty: nothing.
  std::string lose_power();

  /// Why a loss of power may take less than a real one. Empty: there is no such reason.
  const std::string& doubt() const { return why_all_is_kept_.empty() ? of_outside_ : why_all_is_kept_; }

 private:
  using Place = std::pair<ino_t, std::string>;  // a folder, and a name in it

  /// What would be left of a file or a folder.
  struct Kept {
    std::set<Place> places = {};
    off_t length = 0;
    Descriptor folder = {};  // open, so that nothing else gets its number
    mode_t mode = 0;
    std::map<std::string, ino_t> names = {};
  };

  std::filesystem::path link_of(ino_t file) const { return links_ / std::to_string(file); }
  std::filesystem::path outer_path(const std::filesystem::path& path) const;
  void sync(const std::filesystem::path& given, bool is_always);
  bool keep_path(const std::filesystem::path& path);
  ino_t keep_name(ino_t folder, const std::filesystem::path& path);
  void keep_names(ino_t folder, const std::filesystem::path& path);
  void drop(const Place& place, ino_t file);
  void forget(ino_t file);
  void compare(const Kept& folder, const std::filesystem::path& path, std::vector<std::string>& losses) const;
  void restore(const Kept& folder, const std::filesystem::path& path) const;
  void begin();

  std::filesystem::path folder_;
  std::filesystem::path links_;
  std::map<std::string, std::string> places_;  // of the private paths
  ino_t root_ = 0;
  std::map<ino_t, Kept> kept_;
  std::map<ino_t, off_t> nameless_;  // the lengths of files that had no name when they were synced
  std::vector<ino_t> dropped_;       // that may have lost their last place
  std::string why_all_is_kept_;
  std::string of_outside_;
};

}  // namespace hearsay::host
