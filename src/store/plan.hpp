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

/// "gossip.fanout=3, fault.loss.probability=10%"
std::string to_string(const Settings& settings);

/// What a sweep measures: everything that its results depend on.
struct SweepPlan {
  std::string program;         ///< the program that started the sweep, with its version
  std::string command;         ///< the command that started the sweep; only for show
  std::string file;            ///< the scenario, as the user named it; only for show
  std::string scenario;        ///< all of it, with the settings in force, as TOML
  std::uint32_t repeat = 1;    ///< how many runs each row has
  std::vector<Settings> rows;  ///< in their order; no two alike

  /// The files that the finished rows have used. Built-in nodes have no build, and neither have the stores of
  /// 0.13 and earlier. In the file, it ends the scenario.
  std::optional<BuildFiles> build = {};
};

/// A plan, as read from a file.
struct StoredPlan {
  SweepPlan plan;
  std::vector<std::int64_t> numbers;  ///< the numbers of its rows in all other tables
};

/// Reads the plan of a store. Throws InputError if the plan makes no sense.
StoredPlan read_plan(Database& database, Schema schema);

/// Writes all of the plan but its rows. Call this within a transaction.
void write_plan(Database& database, const SweepPlan& plan);

/// Writes the fields that are only for display. Call this within a transaction.
void write_names(Database& database, const SweepPlan& plan);

/// Writes the build. Call this within a transaction.
void write_build(Database& database, const SweepPlan& plan);

/// Replaces the rows of `stored` by those of `plan`. Rows that are in both keep their numbers. Call this
/// within a transaction.
void write_rows(Database& database, const SweepPlan& plan, const StoredPlan& stored);

/// Why a sweep with the plan `asked` cannot fill a store with the plan `stored`; nothing: it can.
std::optional<std::string> difference(const SweepPlan& stored, const SweepPlan& asked);

}  // namespace hearsay::store
