#pragma once

// The `disk` faults that are active on one machine. This class decides what happens to a call, and
// syscalls/disk_faults.hpp carries that out.

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/machine_faults.hpp"

namespace hearsay::host {

class DiskFaults {
 public:
  /// `hits` must outlive this object.
  explicit DiskFaults(HitsByFault& hits) : hits_(&hits) {}

  void add(const DiskFault& fault);
  void remove(const std::string& name);
  bool is_empty() const { return active_.empty(); }

  /// Whether an active fault returns errors, and whether one makes the whole disk full.
  bool returns_errors() const;
  bool is_full() const;

  /// A system call on the disk. A write with O_DSYNC both writes and syncs.
  struct Call {
    std::string path;  ///< The file's path, as the node sees it.
    bool writes = false;
    bool syncs = false;
    bool needs_space = false;
  };

  struct Decision {
    Duration delay = 0;
    DiskFault::Error error = DiskFault::Error::none;
  };

  /// Draws the fate of a call, and counts the hits. The delays of several faults add up.
  Decision decide(const Call& call);

  /// Returns true once after the disk has become full, for the write that uses up the last free space.
  bool take_last_space() { return std::exchange(has_last_space_, false); }

  /// The name of the last fault that has given the current program an error, or an empty string.
  const std::string& failed_by() const { return failed_by_; }

  /// Whether the current program has never again written to the file of its last error.
  bool has_abandoned_file() const { return !failed_path_.empty(); }

  void note_write(const std::string& path) {
    if (path == failed_path_ && !returns_errors()) failed_path_.clear();
  }
  void note_program_start() { failed_by_ = failed_path_ = ""; }

 private:
  HitsByFault* hits_;
  std::vector<DiskFault> active_;
  bool has_last_space_ = false;
  std::string failed_by_;
  std::string failed_path_;
};

}  // namespace hearsay::host
