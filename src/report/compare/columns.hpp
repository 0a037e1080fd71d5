#pragma once

// The columns of a comparison's table, shared by the text and Markdown formats.

#include <string>
#include <vector>

#include "report/compare/choice.hpp"
#include "report/compare/comparison.hpp"
#include "report/table.hpp"

namespace hearsay::report {

struct ComparisonColumn {
  Table::Column head;
  std::vector<std::string> cells = {};  ///< One for each row.
  std::string metric = {};              ///< The metric's name as in expectations, or empty.
};

/// Markdown shows columns with at least this `Table::Column::rank` only with `--details`.
inline constexpr int kRankOfDetails = 6;

/// Returns all columns, each with a rank that decides when a narrow table drops it. These are never dropped:
/// the commit rate, the median latency, the traffic per write, metrics that an expectation bounds, and
/// metrics that made a row better or worse. If the scenarios have no writes, the failure detection time is
/// never dropped either. The last column compares each row with the reference row.
std::vector<ComparisonColumn> columns_of(const ComparisonResult& comparison, const LossLegend& loss,
                                         const Choice& choice);

}  // namespace hearsay::report
