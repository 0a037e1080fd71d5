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

constexpr int kBusyTimeoutMs = 500;          // milliseconds; others lock a store for moments only
constexpr int kSweepBusyTimeoutMs = 10'000;  // which has more to lose

/// SQLite keeps the log beside the file itself, not beside a link to it.
bool has_log(const std::string& path) {
  std::error_code error;
  return fs::exists(fs::canonical(path, error) += "-wal", error);
}

/// How to open a store that is only read. A file in WAL mode needs other files beside it, unless nobody can
/// be writing. If the store may be written, it is opened for writing: this removes the other files again.
Access access_to_read(const std::string& path) {
  std::error_code error;
  if (const std::optional<std::string> why = why_not_readable(path)) throw InputError(path + ": " + *why);
  const fs::path directory = fs::canonical(path, error).parent_path();
  if (access(path.c_str(), W_OK) == 0 && access(directory.c_str(), W_OK) == 0) return Access::write;
  return has_log(path) ? Access::read : Access::immutable;
}

/// A store with a log is no part, and the log has its newest rows.
Access access_without_locks(const std::string& path) {
  const Access usual = access_to_read(path);
  return has_log(path) ? usual : Access::immutable;
}

void use_wal(Database& database) {
  if (database.text("PRAGMA journal_mode = WAL") != "wal")
    throw CannotRun(database.path() +
                    ": SQLite's WAL mode does not work on this file system; put the store on a local disk");
  // A crash leaves no half transaction. After a power failure, the last rows may be lost, and are repeated.
  // Those who run rows do not wait for the disk often: pages move from the log to the store 32 MB at a time.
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
  database_.run("PRAGMA query_only = ON; BEGIN");  // all that is read is of one instant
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
  for (Settings& row : stored.plan.rows) row = scenario::concealed_row(row);  // It may spell out a secret.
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
  // The file keeps these three, and its checksum covers them. The new scenario may spell a secret otherwise.
  plan.program = stored.plan.program;
  plan.scenario = stored.plan.scenario;
  plan.build = stored.plan.build;
  write_names(database_, plan);
  if (!has_same_rows) write_rows(database_, plan, stored);
  transaction.commit();
}

/// The parts of a sweep may be of an earlier release. Their program has then measured all rows alike.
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
