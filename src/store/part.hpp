#pragma once

// A part is the store that one shard of a sweep writes. `hearsay merge` combines the parts. See
// docs/nights.md.

#include <chrono>
#include <cstddef>
#include <mutex>
#include <optional>
#include <string>

#include "base/shard.hpp"
#include "store/store.hpp"

namespace hearsay::store {

/// Identifies a store as a part: it says which shard wrote it. The mark is stored as a TOML comment in the
/// last line of `SweepPlan::scenario`.
struct PartMark {
  Shard shard;
  std::string maker;  ///< The release of Hearsay that wrote the part, without line breaks.
};

SweepPlan with_mark(SweepPlan whole, const PartMark& mark);

/// Removes the mark from `plan` and returns it. Returns nothing if the plan has no mark.
std::optional<PartMark> take_mark(SweepPlan& plan);

/// Copies from `from` to `to` the finished rows that belong to `shard` and that `to` does not have yet, and
/// returns their number. Both stores must have the same `SweepPlan::rows`. Nothing else may write to `to`
/// meanwhile.
std::size_t copy_rows(Store& from, Store& to, Shard shard = {});

/// A part that is being written. Its store is in memory, and periodically replaces the file atomically. So
/// the file needs neither a write-ahead log nor locks, and several processes may work on the same part.
class PartFile {
 public:
  /// Starts with the rows in the file at `path`, if it exists. `plan` must already have its `PartMark`.
  /// Throws as the constructor of `Store` does.
  PartFile(std::string path, const SweepPlan& plan, const BuildCheck& check = {});

  Store& store() { return store_; }

  /// Stores a row, and saves the file unless it was saved recently. Thread-safe.
  void keep(std::size_t row, const StoredRow& measured, const BuildFiles& build = {});

  /// Writes the file, after merging in any rows that another process has saved there. Throws `CannotRun`.
  void save();

 private:
  using Clock = std::chrono::steady_clock;

  std::string path_;
  Store store_;
  std::mutex mutex_;
  Clock::time_point next_save_ = {};
};

}  // namespace hearsay::store
