#pragma once

// The part of a sweep that one shard measures: docs/rules/formats.md.

#include <chrono>
#include <cstddef>
#include <mutex>
#include <optional>
#include <string>

#include "base/shard.hpp"
#include "store/store.hpp"

namespace hearsay::store {

/// What makes a store a part. It stands in the last line of the stored scenario.
struct PartMark {
  Shard shard;
  std::string maker;  ///< the release of Hearsay, in one line
};

SweepPlan with_mark(SweepPlan whole, const PartMark& mark);

/// Removes the mark from `plan`, and returns it. Nothing: the plan is not that of a part.
std::optional<PartMark> take_mark(SweepPlan& plan);

/// Copies the finished rows of `shard` that `to` lacks, and returns their number. Both stores must have the
/// same rows. Nobody else may fill `to` meanwhile.
std::size_t copy_rows(Store& from, Store& to, Shard shard = {});

/// A part that is being filled. It lives in memory, and from time to time replaces its file as a whole. So
/// the file needs neither WAL nor locks, and several processes may fill the same part.
class PartFile {
 public:
  /// `plan` has its mark. Begins with the rows of the file, if there is one. Throws as a Store does.
  PartFile(std::string path, const SweepPlan& plan, const BuildCheck& check = {});

  Store& store() { return store_; }

  /// Keeps a row, and saves if the last save was a while ago. Safe to call from several threads at once.
  void keep(std::size_t row, const StoredRow& measured, const BuildFiles& build = {});

  /// Writes the file, also with the rows that another process has saved there. Throws CannotRun.
  void save();

 private:
  using Clock = std::chrono::steady_clock;

  std::string path_;
  Store store_;
  std::mutex mutex_;
  Clock::time_point next_save_ = {};
};

}  // namespace hearsay::store
