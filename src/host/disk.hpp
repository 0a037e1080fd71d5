#pragma once

// The disk of one machine. A kill keeps it, a wipe empties it, and a loss of power takes what was not synced.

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

  /// `owner` is "node 3". All disks of a run share the `times`, which must outlive them.
  Disk(NodeDirectory directory, std::string owner, FileTimes& times)
      : directory_(std::move(directory)), owner_(std::move(owner)), times_(times) {}

  /// The same files and mounts, for another thread. It knows nothing of what programs have done or synced.
  Disk(const Disk& other, FileTimes& times)
      : directory_(other.directory_), owner_(other.owner_), times_(times), isolation_(other.isolation_) {}

  const NodeDirectory& directory() const { return directory_; }
  const std::string& owner() const { return owner_; }
  FileTimes& times() const { return times_; }

  // ---- Its machine starts and stops.

  /// What programs enter. Null: only the fence keeps them from the real files.
  const Isolation* isolation() const { return isolation_.get(); }
  void isolate(std::unique_ptr<const Isolation> isolation);

  /// False at first, and after a wipe or a loss of power.
  bool is_mounted() const { return is_mounted_; }

  /// From now on until a wipe, the disk knows what is synced. All that it has now is.
  void follow_syncs(Tick now);
  PageCache* cache() { return cache_ ? &*cache_ : nullptr; }

  /// Returns what is gone, as PageCache::lose_power does. With `syncs_first`, only the machine's memory is.
  std::string lose_power(Tick now, bool syncs_first);
  void wipe();

  // ---- Programs use it.

  /// Whether a program has tried to change it, or this area of it.
  bool is_touched() const { return !touched_.empty(); }
  bool is_touched(Area area) const { return touched_.contains(area); }
  void touch(Area area) { touched_.insert(area); }

  /// What programs have done with files, as far as a verdict needs it. Names have no folder.
  struct Uses {
    std::set<std::string> synced_names;
    std::set<std::string> read_names;
    std::set<Path> changed_shared;  ///< paths in the area `shared`
  };
  Uses uses;

  /// Calls `each` with the place of each regular file that the disk has of its own.
  void for_each_file(const std::function<void(const Path& place)>& each) const;

  /// Returns a line for each file, link and removal: `./app.log (120 bytes)`. The lines are sorted.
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
