#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/build_files.hpp"
#include "base/setting.hpp"
#include "store/columns.hpp"
#include "store/sqlite.hpp"

namespace hearsay::store {

/// Formats the settings of a row, for example as "gossip.fanout=3, fault.loss.probability=10%".
std::string to_string(const Settings& settings);

/// What a sweep measures: everything that its results depend on.
struct SweepPlan {
  std::string program;         ///< The name and version of the Hearsay that started the sweep.
  std::string command;         ///< The command line of the sweep; for display only.
  std::string file;            ///< The scenario's name as the user gave it; for display only.
  std::string scenario;        ///< The complete scenario as TOML, with overrides applied.
  std::uint32_t repeat = 1;    ///< The number of runs per row.
  std::vector<Settings> rows;  ///< The settings of each row, in order and without duplicates.

  /// The files of the user's program that the finished rows used. Empty for built-in nodes, and for stores of
  /// release 0.13 and earlier. The store keeps the list as comments at the end of the scenario.
  std::optional<BuildFiles> build = {};
};

/// A plan, as read from a file.
struct StoredPlan {
  SweepPlan plan;
  std::vector<std::int64_t> numbers;  ///< The database key (`cell`) of each row of `plan`.
};

/// Reads the plan of a store. Throws `InputError` if the plan is damaged.
StoredPlan read_plan(Database& database, Schema schema);

/// Writes the plan, except for its rows. Call this within a transaction.
void write_plan(Database& database, const SweepPlan& plan);

/// Updates the display fields `command` and `file`. Call this within a transaction.
void write_names(Database& database, const SweepPlan& plan);

/// Updates the stored list of build files, and the plan's checksum. Call this within a transaction.
void write_build(Database& database, const SweepPlan& plan);

/// Replaces the rows of `stored` with those of `plan`. Rows that are in both keep their database keys, and so
/// their results. Call this within a transaction.
void write_rows(Database& database, const SweepPlan& plan, const StoredPlan& stored);

/// Explains why a sweep with the plan `asked` cannot resume a store with the plan `stored`. Returns nothing
/// if it can.
std::optional<std::string> difference(const SweepPlan& stored, const SweepPlan& asked);

}  // namespace hearsay::store
