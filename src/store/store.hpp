#pragma once

// What a sweep has measured so far, in a file that outlives it: docs/rules/formats.md.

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

/// Sees the build of a store before the store changes, and refuses it by throwing.
using BuildCheck = std::function<void(const BuildFiles&)>;

/// An SQLite file in WAL mode. A row is written in one transaction: it is stored completely or not at all,
/// even if the process dies or the disk is full. A store is safe to use from several threads at once.
class Store {
 public:
  /// Opens a store to fill it. Creates the store if there is no file at `path`, or an empty one. A store that
  /// exists must have the same plan, but `plan` may have more rows. Then the store gets the new rows and
  /// their order. It also gets the new names of the scenario and the command. Nobody else can fill the store
  /// meanwhile. Another program may have started the sweep.
  ///
  /// Throws InputError if the file is not a store, is damaged, cannot be written, has another plan, or
  /// was measured by another method. Throws CannotRun if another process fills or locks the file.
  Store(const std::string& path, const SweepPlan& plan, const BuildCheck& check = {});

  /// Opens a store to read it, as it is at this instant. Another process may fill it meanwhile, and the file
  /// need not be writable. It keeps its schema. Throws as above, and also if there is no file.
  explicit Store(const std::string& path);

  struct InMemory {};
  struct WithoutLocks {};

  /// Opens a copy of a store to fill it, as above. The file does not change, and need not exist.
  Store(const std::string& path, const SweepPlan& plan, InMemory, const BuildCheck& check = {});

  /// Opens a store to read it, as above. Others may replace the file meanwhile, but must not write to it.
  Store(const std::string& path, WithoutLocks);

  /// All of a store in memory, as the bytes of its file.
  std::string bytes();

  const SweepPlan& plan() const { return plan_; }

  /// Whether a row is finished. `row` is its index in the plan.
  bool has(std::size_t row) const;
  std::size_t finished() const;

  /// What measured each finished row.
  std::vector<Origin> origins();

  /// Stores the results of a row that is not finished yet, and adds the files of its `build`. Throws
  /// CannotRun, also if that is another build, or InputError if the file turns out to be damaged. Then the
  /// store is unchanged.
  void keep(std::size_t row, const StoredRow& measured, const BuildFiles& build = {});

  /// The results of finished rows, in the order given. Throws InputError if they are damaged.
  std::vector<StoredRow> load(std::span<const std::size_t> rows);

 private:
  void create(const SweepPlan& plan);
  void resume(SweepPlan plan, const BuildCheck& check);
  void refuse_other_method(const SweepPlan& plan);
  void begin_to_read();
  void read();

  std::optional<FileLock> file_lock_;  // declared first, so that it outlives all that opens the file
  Database database_;
  Schema schema_ = Schema::present;
  SweepPlan plan_;
  std::vector<std::int64_t> numbers_;  // of the rows in the file
  mutable std::mutex mutex_;           // of the database and of what is finished
  std::vector<bool> finished_;
};

}  // namespace hearsay::store
