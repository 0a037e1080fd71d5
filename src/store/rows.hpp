#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "metrics/outcome.hpp"
#include "store/columns.hpp"
#include "store/sqlite.hpp"

namespace hearsay::store {

/// The results of a finished row.
struct StoredRow {
  metrics::Outcome outcome;           ///< of runs that all ended by themselves
  std::optional<double> theory = {};  ///< the exact chance that a version commits, where it is known
  Origin origin = {};
  std::vector<std::string> caveats = {};  ///< Those of the scenario. Its text does not have them.
  bool has_details = true;  ///< Rows from before schema 8 lack signatures, and why checks were skipped.
};

/// Writes the results of a row. Call this within a transaction.
void write_row(Database& database, std::int64_t row, const StoredRow& measured);

/// Reads the results of a row. Throws InputError if they are not as they were written. The rows of earlier
/// schemas do not name their program, so they get `started_by`.
StoredRow read_row(Database& database, std::int64_t row, Schema schema, const std::string& started_by);

/// What measured a finished row.
Origin read_origin(Database& database, std::int64_t row, Schema schema, const std::string& started_by);

}  // namespace hearsay::store
