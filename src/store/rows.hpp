#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "metrics/outcome.hpp"
#include "store/columns.hpp"
#include "store/sqlite.hpp"

namespace hearsay::store {

/// The results of one finished row of a sweep.
struct StoredRow {
  metrics::Outcome outcome;           ///< The merged runs, none of which was interrupted.
  std::optional<double> theory = {};  ///< The exact probability that a version commits, if known.
  Origin origin = {};
  /// The scenario's `caveats`: notes to show beside the verdict, such as that an image may be outdated. They
  /// are stored here because the scenario's TOML text does not include them.
  std::vector<std::string> caveats = {};
  /// False for rows from before schema 8, which have neither signatures nor the reasons why checks were
  /// skipped.
  bool has_details = true;
};

/// Writes the results of a row. Call this within a transaction.
void write_row(Database& database, std::int64_t row, const StoredRow& measured);

/// Reads the results of a row. Throws `InputError` if they are damaged. Early schemas do not record which
/// release measured a row, so `started_by`, the release that started the sweep, is used instead.
StoredRow read_row(Database& database, std::int64_t row, Schema schema, const std::string& started_by);

/// Returns the release and the method that measured a finished row. `started_by` is as for `read_row`.
Origin read_origin(Database& database, std::int64_t row, Schema schema, const std::string& started_by);

}  // namespace hearsay::store
