#pragma once

// Models which data on a node's disk survives a power failure: what programs have synced, and what Linux has
// written back on its own. Each path is the real path at which Hearsay stores the node's file, or
// /proc/PID/fd/N for an unlinked file.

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
  /// The current content of the disk counts as synced.
  explicit PageCache(NodeDirectory directory, Tick now = 0);
  PageCache(const PageCache&) = delete;
  PageCache& operator=(const PageCache&) = delete;

  /// Performs the background writeback up to `now`. As with Linux's defaults, a change is written back when
  /// it is 30 to 60 s old. Call this before a program runs, and before a power failure.
  void pass_time(Tick now);

  /// Call this before a program overwrites or removes bytes of a file.
  void before_write(const std::filesystem::path& path, ByteRange bytes = {});

  /// Call this before a program maps a file, since it can then write to the file without a system call.
  void before_mapping(const std::filesystem::path& path);

  /// Syncs a directory, a file, or a byte range of a file.
  void sync(const std::filesystem::path& path, ByteRange bytes = {});
  void sync_all();
  void sync_all_in(const std::filesystem::path& top);

  /// Makes the new directory `copy` inherit the synced state of `old`, as if `old` had been renamed.
  void hand_over(const std::filesystem::path& old, const std::filesystem::path& copy);

  /// Records that a program sets the length of a file. The next sync of the file, even of a byte range, makes
  /// that length durable.
  void resize(const std::filesystem::path& path, off_t length);

  /// Records that a sync of the file has failed. Linux then counts the unsynced pages as clean, so no later
  /// sync or writeback makes them durable, unless the program writes to them again.
  void fail_sync(const std::filesystem::path& path);

  /// Makes all data durable, even if its sync has failed.
  void keep_all() {
    failed_syncs_.clear();
    sync_all();
  }

  /// Lets a random part of the unsynced data survive: see `SyncedData::tear`. Call this just before
  /// `lose_power`.
  void tear(const RandomKey& key);

  /// Discards all data on the disk that was not synced. No program may be using the disk. Returns a
  /// description of the loss, such as `the last 9 bytes of "journal"`, or an empty string if nothing was
  /// lost. Throws `CannotRun` if it cannot restore the synced state exactly.
  std::string lose_power(const SyncedData::Replaced& replaced = {});

 private:
  /// The bytes of a file whose sync has failed, with the content that the disk really has there.
  struct FailedSync {
    Descriptor file;
    OldBytes on_disk;
  };

  std::vector<std::string> undo_failed_syncs();

  NodeDirectory directory_;
  std::set<ino_t> mapped_;
  SyncedData durable_;  // The state that a power failure would leave.
  // A snapshot of the disk at `snapshot_time_`, plus later syncs. It replaces `durable_` 30 s after
  // `snapshot_time_`.
  std::optional<SyncedData> next_durable_;
  Tick snapshot_time_;
  std::map<ino_t, off_t> resized_;
  std::map<ino_t, FailedSync> failed_syncs_;
};

}  // namespace hearsay::host
