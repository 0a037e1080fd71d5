#pragma once

// The one table of `check`: what has changed in all scenarios.

#include <vector>

#include "report/check/check.hpp"
#include "report/table.hpp"

namespace hearsay::report {

/// One metric. It has the values of the scenario in which it has changed most.
struct ChangeRow {
  const CheckResult* check;
  const regression::Change* change;
  std::vector<const CheckResult*> others = {};  ///< It has the same status in these, for the same reason.
  std::size_t more_traffic = 0;                 ///< It also stands for so many other metrics of traffic.
};

/// New failures come first. With details, each metric of each scenario has a row of its own.
std::vector<ChangeRow> change_rows(const CheckResults& checks, bool has_details);

/// Keeps the rows that explain a red result: the first one, what is worse, a fixed failure, and a fall of
/// traffic in a scenario that has regressed.
std::vector<ChangeRow> red_rows(std::vector<ChangeRow> rows);

/// Returns the text of these rows, with one line for each.
std::string red_table(const std::vector<ChangeRow>& rows, const TextStyle& style);

/// A `brief` table counts the other scenarios of a row, and does not name them.
Table change_table(const std::vector<ChangeRow>& rows, const TextStyle& style, bool is_brief);

}  // namespace hearsay::report
