#pragma once

// What a loss of power leaves of a node's disk: what programs have synced, and what Linux has written back
// by itself. Each path is a place on that disk, or /proc/PID/fd/N for a file without a name.

#include <sys/stat.h>

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "base/time.hpp"
#include "host/node_directory.hpp"
#include "host/synced.hpp"

namespace hearsay::host {

class PageCache {
 public:
  /// All that the disk has now is synced.
  explicit PageCache(NodeDirectory directory, Tick now = 0);
  PageCache(const PageCache&) = delete;
  PageCache& operator=(const PageCache&) = delete;

  /// Call this before a program works, and before the power goes. As with the defaults of Linux, a change is
  /// written back when it is 30 to 60 s old.
  void pass_time(Tick now);

  /// Call this before a program overwrites or removes bytes of a file.
  void before_write(const std::filesystem::path& path, ByteRange bytes = {});

  /// Call this before a program maps a file. It may then write to it without a call.
  void before_mapping(const std::filesystem::path& path);

  /// Syncs a file or a folder; or only some bytes of a file.
  void sync(const std::filesystem::path& path, ByteRange bytes = {});
  void sync_all();
  void sync_all_in(const std::filesystem::path& top);

  /// A new folder takes the part of an old one, as if that were renamed.
  void hand_over(const std::filesystem::path& old, const std::filesystem::path& copy);

  /// A program sets the length of a file. Any later sync of that file keeps this length.
  void resize(const std::filesystem::path& path, off_t length);

  /// Takes from the disk what was not synced. No program may use it now. Returns what is gone: `the last 9
  /// bytes of "journal"`. Empty: nothing. Throws CannotRun if it cannot be exact.
  std::string lose_power(const SyncedData::Replaced& replaced = {});

 private:
  NodeDirectory directory_;
  std::set<ino_t> mapped_;
  SyncedData safe_;                   // what a loss of power leaves
  std::optional<SyncedData> ageing_;  // the same with all that the disk had at `marked_`
  Tick marked_;
  std::map<ino_t, off_t> resized_;
};

}  // namespace hearsay::host
