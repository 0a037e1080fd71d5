#pragma once

// What a loss of power leaves of a node's folder: what programs have synced, and what Linux has written back
// by itself.

#include <sys/stat.h>

#include <filesystem>
#include <map>
#include <optional>
#include <string>

#include "base/time.hpp"
#include "host/node_folder.hpp"
#include "host/synced.hpp"

namespace hearsay::host {

class Disk {
 public:
  /// All that the folder has now is synced. Programs also reach the folder by its private paths.
  explicit Disk(NodeFolder folder, Tick now = 0);

  /// Call this before a program works, and before the power goes. As with the defaults of Linux, a change is
  /// written back when it is 30 to 60 s old.
  void pass_time(Tick now);

  /// Syncs a file or a folder; or only the first bytes of a file. `path` may be /proc/PID/fd/N.
  void sync(const std::filesystem::path& path, std::optional<off_t> until = {});
  void sync_all();

  /// A program sets the length of a file. Any later sync of that file keeps this length.
  void resize(const std::filesystem::path& path, off_t length);

  /// Whether the folder is on the same file system as this file.
  bool is_with(const std::filesystem::path& path) const;

  /// From now on, a loss of power takes nothing.
  void keep_all(const std::string& why) { why_all_is_kept_ = why; }

  /// Takes from the folder what was not synced. No program may use it now. Returns what is gone: `the last 9
  /// bytes of "journal"`. Empty: nothing.
  std::string lose_power();

  /// Why a loss of power may take less than a real one. Empty: there is no such reason.
  const std::string& doubt() const { return why_all_is_kept_.empty() ? of_outside_ : why_all_is_kept_; }

 private:
  std::filesystem::path outer_path(const std::filesystem::path& path) const;

  NodeFolder folder_;
  SyncedData safe_;                   // what a loss of power leaves
  std::optional<SyncedData> ageing_;  // the same with all that the folder had at `marked_`
  Tick marked_;
  std::map<ino_t, off_t> resized_;
  std::string why_all_is_kept_;
  std::string of_outside_;
};

}  // namespace hearsay::host
