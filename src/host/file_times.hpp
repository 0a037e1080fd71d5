#pragma once

// The times of the files that nodes have changed. The kernel stamps a file by the real clock, and lets nobody
// set all of its times. So they are kept here, and the calls that read them get these.

#include <sys/stat.h>

#include <filesystem>
#include <map>
#include <optional>

#include "base/file_status.hpp"
#include "host/virtual_clock.hpp"

namespace hearsay::host {

class FileTimes {
 public:
  /// Each is a date. A read does not count as an access, as with `noatime`.
  struct Times {
    Nanos accessed = 0;
    Nanos modified = 0;
    Nanos changed = 0;
    Nanos born = 0;
  };

  /// `date` is what the clocks of the nodes show at the start of the run.
  explicit FileTimes(Nanos date);

  /// Returns the times of a file that no node has changed. The clocks of the nodes usually show an earlier
  /// date than the real one, so later times are compressed into the hour before the run, in their order.
  Times before_run(const struct statx& file) const;

  /// Whether a file may have changed since the start of the run.
  bool is_recent(const struct statx& file) const;

  /// Returns the times of the file at a place, to read or to change. Returns null if there is no such file.
  Times* of(const std::filesystem::path& place, bool follows_link);

  /// The same, only if `of` has been asked for this file before.
  const Times* find(const FileIdentity& file) const;

  /// A copy takes the place of a file or a folder.
  void hand_over(const FileIdentity& from, const FileIdentity& to);

 private:
  Nanos date_;
  Nanos real_date_;
  std::map<FileIdentity, Times> all_;
};

}  // namespace hearsay::host
