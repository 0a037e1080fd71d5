#pragma once

// The table that `check` prints, with the changed metrics of all scenarios.

#include <vector>

#include "report/check/check.hpp"
#include "report/table.hpp"

namespace hearsay::report {

/// One metric in the table. `check` and `change` refer to the scenario in which it changed most.
struct ChangeRow {
  const CheckResult* check;
  const regression::Change* change;
  /// Further scenarios in which the metric has the same status and reason.
  std::vector<const CheckResult*> others = {};
  std::size_t more_traffic = 0;  ///< The number of other traffic metrics that are folded into this row.
};

/// Returns the rows of the table, with new failures first. With `has_details`, every metric of every scenario
/// gets a row, and no rows are merged.
std::vector<ChangeRow> change_rows(const CheckResults& checks, bool has_details);

/// Keeps only the rows that explain why `hearsay check` failed: the first row, worse metrics, failures that
/// no longer occur, and reduced traffic in a scenario that regressed. If traffic got worse, improvements are
/// kept too, since they may be a trade-off.
std::vector<ChangeRow> regression_rows(std::vector<ChangeRow> rows);

/// Formats the result of `regression_rows` with exactly one line per row, truncating names as needed.
std::string regression_table(const std::vector<ChangeRow>& rows, const TextStyle& style);

/// Builds the full table. With `is_brief`, a row gives only the number of its other scenarios, instead of
/// their names.
Table change_table(const std::vector<ChangeRow>& rows, const TextStyle& style, bool is_brief);

}  // namespace hearsay::report
