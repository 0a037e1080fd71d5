#pragma once

// Virtual timestamps for the files that nodes have changed. The kernel stamps files with the real clock, and
// does not let a program set all their timestamps. So Hearsay stores them here, and its `stat` handlers
// report the stored values.

#include <sys/stat.h>

#include <filesystem>
#include <map>
#include <optional>

#include "base/file_status.hpp"
#include "host/virtual_clock.hpp"

namespace hearsay::host {

class FileTimes {
 public:
  /// The timestamps of one file, in nanoseconds since the epoch. As with `noatime`, a read does not update
  /// `accessed`.
  struct Times {
    Nanos accessed = 0;
    Nanos modified = 0;
    Nanos changed = 0;
    Nanos born = 0;
  };

  /// `date` is the wall-clock time that the nodes see at the start of the run.
  explicit FileTimes(Nanos date);

  /// Returns the timestamps to report for a file that no node has changed. The nodes' clocks usually show an
  /// earlier date than the real one, so real timestamps could lie in their future. Such timestamps are mapped
  /// into the hour before the nodes' start date, in a way that preserves their order.
  Times before_run(const struct statx& file) const;

  /// Whether the file may have changed since the start of the run.
  bool is_recent(const struct statx& file) const;

  /// Returns the mutable timestamps of the file at the real path `place`, and starts to track the file if
  /// necessary. Returns null if there is no such file.
  Times* of(const std::filesystem::path& place, bool follows_link);

  /// Returns the timestamps of a file that is already tracked, or null.
  const Times* find(const FileIdentity& file) const;

  /// Gives the timestamps of `from` to `to`. Call this when a copy replaces a file or a directory.
  void hand_over(const FileIdentity& from, const FileIdentity& to);

 private:
  Nanos date_;
  Nanos real_date_;
  std::map<FileIdentity, Times> all_;
};

}  // namespace hearsay::host
