#pragma once

// A store is the file in which `hearsay sweep` saves its results, so that a sweep can be resumed and reported
// on later. See docs/rules/formats.md.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "store/file_lock.hpp"
#include "store/plan.hpp"
#include "store/rows.hpp"
#include "store/sqlite.hpp"

namespace hearsay::store {

/// A callback that receives the build files recorded in a store before the store is resumed. It throws to
/// reject them.
using BuildCheck = std::function<void(const BuildFiles&)>;

/// The results of a sweep, in an SQLite file in WAL mode. Each row of the sweep is written in one
/// transaction, so it is stored completely or not at all, even if the process dies or the disk is full.
/// Thread-safe.
class Store {
 public:
  /// Opens a store for writing, and locks out other writers. Creates the store if the file at `path` is
  /// missing or empty. An existing store must have the same `SweepPlan`, except that `plan` may have more
  /// rows. The store then adopts the rows of `plan`, their order, and its fields `command` and `file`. A
  /// different release of Hearsay may have started the sweep.
  ///
  /// Throws `InputError` if the file is not a store, is damaged, cannot be written, has another plan, or was
  /// measured by other rules (see `metrics::kMethod`). Throws `CannotRun` if another process is writing to
  /// the file or has locked it.
  Store(const std::string& path, const SweepPlan& plan, const BuildCheck& check = {});

  /// Opens a read-only snapshot of a store. Another process may write to the file meanwhile, and the file
  /// need not be writable. An old schema is not upgraded. Throws like the first constructor, and also if the
  /// file does not exist.
  explicit Store(const std::string& path);

  struct InMemory {};
  struct WithoutLocks {};

  /// Like the first constructor, but works on an in-memory copy. The file is not changed, and need not exist.
  Store(const std::string& path, const SweepPlan& plan, InMemory, const BuildCheck& check = {});

  /// Opens a store for reading, without taking locks. Other processes may replace the file meanwhile, but
  /// must not modify it in place.
  Store(const std::string& path, WithoutLocks);

  /// Serializes an in-memory store to the bytes of its file.
  std::string bytes();

  const SweepPlan& plan() const { return plan_; }

  /// Whether a row is finished. `row` is its index in the plan.
  bool has(std::size_t row) const;
  std::size_t finished() const;

  /// Returns, for each finished row, the release of Hearsay that measured it and that release's
  /// `metrics::kMethod`.
  std::vector<Origin> origins();

  /// Stores the results of a row that is not finished yet, and adds the files in `build` to the plan. Throws
  /// `CannotRun` if writing fails or a file of the build has changed, and `InputError` if the store turns out
  /// to be damaged. In both cases the store is unchanged.
  void keep(std::size_t row, const StoredRow& measured, const BuildFiles& build = {});

  /// Returns the results of finished rows, in the order given. Throws `InputError` if they are damaged.
  std::vector<StoredRow> load(std::span<const std::size_t> rows);

 private:
  void create(const SweepPlan& plan);
  void resume(SweepPlan plan, const BuildCheck& check);
  void refuse_other_method(const SweepPlan& plan);
  void begin_to_read();
  void read();

  std::optional<FileLock> file_lock_;  // Declared first, so that it outlives `database_`.
  Database database_;
  Schema schema_ = Schema::present;
  SweepPlan plan_;
  std::vector<std::int64_t> numbers_;  // The database key (`cell`) of each row.
  mutable std::mutex mutex_;           // Guards `database_` and `finished_`.
  std::vector<bool> finished_;
};

}  // namespace hearsay::store
