#pragma once

// The disk of one simulated machine. Its files survive when the node is killed, unless the fault also wipes
// the disk, which empties it. A power failure discards whatever was not synced.

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "host/file_times.hpp"
#include "host/isolation.hpp"
#include "host/node_directory.hpp"
#include "host/page_cache.hpp"

namespace hearsay::host {

class Disk {
 public:
  using Path = std::filesystem::path;

  /// `owner` names the node in messages, such as "node 3". All disks of a run share `times`, which must
  /// outlive them.
  Disk(NodeDirectory directory, std::string owner, FileTimes& times)
      : directory_(std::move(directory)), owner_(std::move(owner)), times_(times) {}

  /// Makes a view of the same files and mounts, for use by another thread. It does not copy the record of
  /// what programs have changed or synced.
  Disk(const Disk& other, FileTimes& times)
      : directory_(other.directory_), owner_(other.owner_), times_(times), isolation_(other.isolation_) {}

  const NodeDirectory& directory() const { return directory_; }
  const std::string& owner() const { return owner_; }
  FileTimes& times() const { return times_; }

  // ---- Starting and stopping the machine.

  /// The namespaces that the node's programs enter. If null, the user's files are protected only by
  /// `check_change` in fence.hpp, which inspects each system call that changes a path.
  const Isolation* isolation() const { return isolation_.get(); }
  void isolate(std::unique_ptr<const Isolation> isolation);

  /// Whether `isolate` was called since the disk was created, was wiped or lost power.
  bool is_mounted() const { return is_mounted_; }

  /// Starts to track which data is synced, until the next wipe. The current content counts as synced.
  void follow_syncs(Tick now);
  PageCache* cache() { return cache_ ? &*cache_ : nullptr; }

  /// Simulates a power failure, and returns a description of the lost data, as `PageCache::lose_power` does.
  /// With `syncs_first`, all files are synced beforehand, so only the machine's memory is lost.
  /// With `tearing`, a random part of the unsynced data survives, which is drawn with that key.
  std::string lose_power(Tick now, bool syncs_first, const std::optional<RandomKey>& tearing = {});
  void wipe();

  // ---- Use by programs.

  /// Whether a program has tried to change anything on the disk, or in the given area of it.
  bool is_touched() const { return !touched_.empty(); }
  bool is_touched(Area area) const { return touched_.contains(area); }
  void touch(Area area) { touched_.insert(area); }

  /// The file accesses from which the harness works out whether the node's data could survive a wipe or a
  /// power failure. `synced_names` and `read_names` hold the base names, without a directory, of files that
  /// were synced or opened for reading.
  struct Uses {
    std::set<std::string> synced_names;
    std::set<std::string> read_names;
    /// The changed paths among the real files that all nodes share (`Area::shared`).
    std::set<Path> changed_shared;
  };
  Uses uses;

  /// Calls `each` with the real path of each regular file that the node has created or changed.
  void for_each_file(const std::function<void(const Path& place)>& each) const;

  /// Returns a sorted listing with a line for each file, link and removal, such as `./app.log (120 bytes)`.
  std::string list() const;

 private:
  void walk(const std::function<void(const Path& place, const struct stat& is)>& each) const;

  NodeDirectory directory_;
  std::string owner_;
  FileTimes& times_;
  std::shared_ptr<const Isolation> isolation_;
  bool is_mounted_ = false;
  std::optional<PageCache> cache_;
  std::set<Area> touched_;
};

}  // namespace hearsay::host
