#include "store/store.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <system_error>
#include <utility>

#include "base/check.hpp"
#include "base/errors.hpp"
#include "base/read_file.hpp"
#include "scenario/given_secrets.hpp"
#include "store/schema.hpp"

namespace hearsay::store {
namespace {

namespace fs = std::filesystem;
using Access = Database::Access;

constexpr int kBusyTimeoutMs = 500;  // Short, since other processes lock a store only briefly.
// Longer once a sweep is running, since giving up would lose its work.
constexpr int kSweepBusyTimeoutMs = 10'000;

/// Whether the store has a write-ahead log. Resolves symbolic links, since SQLite keeps the log next to the
/// real file.
bool has_log(const std::string& path) {
  std::error_code error;
  return fs::exists(fs::canonical(path, error) += "-wal", error);
}

/// Chooses the access mode for a store that is only read. SQLite needs auxiliary files next to a database in
/// WAL mode, unless it is opened as immutable, which is safe only if there is no log. A writable store is
/// opened for writing, since only then does SQLite remove the auxiliary files on closing.
Access access_to_read(const std::string& path) {
  std::error_code error;
  if (const std::optional<std::string> why = why_not_readable(path)) throw InputError(path + ": " + *why);
  const fs::path directory = fs::canonical(path, error).parent_path();
  if (access(path.c_str(), W_OK) == 0 && access(directory.c_str(), W_OK) == 0) return Access::write;
  return has_log(path) ? Access::read : Access::immutable;
}

/// Chooses the access mode for reading without locks: immutable, unless the store has a write-ahead log.
/// Immutable access would miss the newest rows, which are in that log. The part of a shard never has a log.
Access access_without_locks(const std::string& path) {
  const Access usual = access_to_read(path);
  return has_log(path) ? usual : Access::immutable;
}

void use_wal(Database& database) {
  if (database.text("PRAGMA journal_mode = WAL") != "wal")
    throw CannotRun(database.path() +
                    ": SQLite's WAL mode does not work on this file system; put the store on a local disk");
  // With these settings, a crash never leaves a partial transaction. A power failure may lose the last rows,
  // which are then measured again. Checkpoints happen only every 32 MB, so that worker threads rarely wait
  // for the disk.
  database.run("PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = 8192");
}

}  // namespace

Store::Store(const std::string& path, const SweepPlan& plan, const BuildCheck& check)
    : file_lock_(std::in_place, path), database_(path, Access::write) {
  database_.set_busy_timeout(kBusyTimeoutMs);
  if (is_empty(database_)) {
    use_wal(database_);
    create(plan);
  } else {
    schema_ = check_schema(database_);
    use_wal(database_);
    resume(plan, check);
  }
  read();
  database_.opened();
  database_.set_busy_timeout(kSweepBusyTimeoutMs);
}

Store::Store(const std::string& path, const SweepPlan& plan, InMemory, const BuildCheck& check)
    : database_(path, Access::memory) {
  std::error_code error;
  if (fs::exists(path, error) && fs::file_size(path, error) != 0) {
    Store file(path, WithoutLocks{});
    database_.copy(file.database_);
    schema_ = file.schema_;
    resume(plan, check);
  } else {
    create(plan);
  }
  read();
  database_.opened();
}

Store::Store(const std::string& path) : database_(path, access_to_read(path)) { begin_to_read(); }

Store::Store(const std::string& path, WithoutLocks) : database_(path, access_without_locks(path)) {
  begin_to_read();
}

std::string Store::bytes() {
  const std::lock_guard lock(mutex_);
  return database_.bytes();
}

void Store::begin_to_read() {
  database_.set_busy_timeout(kBusyTimeoutMs);
  // One transaction, so that all reads see the same snapshot.
  database_.run("PRAGMA query_only = ON; BEGIN");
  if (is_empty(database_)) throw InputError(database_.path() + ": is empty: no sweep has begun in it");
  schema_ = check_schema(database_);
  read();
}

void Store::create(const SweepPlan& plan) {
  Transaction transaction(database_);
  create_schema(database_);
  write_plan(database_, plan);
  write_rows(database_, plan, {});
  transaction.commit();
}

void Store::resume(SweepPlan plan, const BuildCheck& check) {
  refuse_other_method(plan);
  Transaction transaction(database_);
  StoredPlan stored = read_plan(database_, schema_);
  const bool has_same_rows = stored.plan.rows == plan.rows;
  // Write secrets in the stored settings in their concealed form before comparing them with `plan`, since the
  // store may have a secret in plain text.
  for (Settings& row : stored.plan.rows) row = scenario::concealed_row(row);
  if (plan.build && !stored.plan.build && stored.plan.program != plan.program)
    throw InputError(fmt::format(
        "{}: another release of Hearsay measured it, and did not record the files of the program; "
        "use another --store. `hearsay report` still shows it",
        database_.path()));
  if (const auto why = difference(stored.plan, plan))
    throw InputError(
        fmt::format("{} is the store of another sweep: {}; use another --store, or the options that the "
                    "sweep started with",
                    database_.path(), *why));
  if (check && stored.plan.build) check(*stored.plan.build);
  // Keep the stored values of these three fields, which the plan's checksum covers. The new scenario may
  // differ from the stored one in how it writes a secret.
  plan.program = stored.plan.program;
  plan.scenario = stored.plan.scenario;
  plan.build = stored.plan.build;
  write_names(database_, plan);
  if (!has_same_rows) write_rows(database_, plan, stored);
  transaction.commit();
}

/// Throws `InputError` if the store has an old schema, or has rows that were measured by other rules than the
/// current `metrics::kMethod`. Rows that the release named in `plan.program` measured are exempt. That allows
/// merging the parts of an earlier release, whose rows all follow that release's rules.
void Store::refuse_other_method(const SweepPlan& plan) {
  read();
  const auto is_other = [&](const Origin& origin) {
    return origin.method != metrics::kMethod && origin.program != plan.program;
  };
  if (schema_ != Schema::present || std::ranges::any_of(origins(), is_other))
    throw InputError(
        fmt::format("{}: another release of Hearsay measured it by other rules, so it takes no more rows; "
                    "use another --store. `hearsay report` still shows it",
                    database_.path()));
}

void Store::read() {
  StoredPlan stored = read_plan(database_, schema_);
  plan_ = std::move(stored.plan);
  numbers_ = std::move(stored.numbers);
  std::map<std::int64_t, std::size_t> indices;
  for (std::size_t row = 0; row < numbers_.size(); ++row) indices[numbers_[row]] = row;
  finished_.assign(numbers_.size(), false);
  Statement results = database_.prepare("SELECT cell FROM results");
  while (results.next()) finished_[indices.at(results.take_number())] = true;
}

bool Store::has(std::size_t row) const {
  const std::lock_guard lock(mutex_);
  return finished_[row];
}

std::size_t Store::finished() const {
  const std::lock_guard lock(mutex_);
  return static_cast<std::size_t>(std::count(finished_.begin(), finished_.end(), true));
}

std::vector<Origin> Store::origins() {
  const std::lock_guard lock(mutex_);
  std::vector<Origin> all;
  for (std::size_t row = 0; row < numbers_.size(); ++row)
    if (finished_[row]) all.push_back(read_origin(database_, numbers_[row], schema_, plan_.program));
  return all;
}

void Store::keep(std::size_t row, const StoredRow& measured, const BuildFiles& build) {
  const std::lock_guard lock(mutex_);
  HEARSAY_CHECK(!finished_[row], "a row is measured once");
  if (file_lock_) file_lock_->hold();
  Transaction transaction(database_);
  write_row(database_, numbers_[row], measured);
  std::optional<BuildFiles> grown;
  if (plan_.build && !std::ranges::includes(*plan_.build, build)) {
    if (const std::optional<std::string> file = differing_file(*plan_.build, build))
      throw CannotRun(
          fmt::format("{} has changed since the first rows of {} were measured", *file, database_.path()));
    grown = *plan_.build;
    grown->insert_range(build);
    SweepPlan plan = plan_;
    plan.build = grown;
    write_build(database_, plan);
  }
  transaction.commit();
  if (grown) plan_.build = std::move(grown);
  finished_[row] = true;
}

std::vector<StoredRow> Store::load(std::span<const std::size_t> rows) {
  const std::lock_guard lock(mutex_);
  std::vector<StoredRow> all;
  for (const std::size_t row : rows)
    all.push_back(read_row(database_, numbers_[row], schema_, plan_.program));
  return all;
}

}  // namespace hearsay::store
