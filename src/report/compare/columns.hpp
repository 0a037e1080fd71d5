#pragma once

// The columns of a comparison, which text and Markdown share.

#include <string>
#include <vector>

#include "report/compare/choice.hpp"
#include "report/compare/comparison.hpp"
#include "report/table.hpp"

namespace hearsay::report {

struct ComparisonColumn {
  Table::Column head;
  std::vector<std::string> cells = {};  ///< one for each row
  std::string metric = {};              ///< It is as in expectations, or empty.
};

/// Markdown has the columns from this rank on only with --details.
inline constexpr int kRankOfDetails = 6;

/// No width leaves out the commit rate, the median latency, the cost, a bounded metric, or a metric that has
/// decided a row. Without writes, the time of detection stays, too. The last column compares the rows with
/// the reference.
std::vector<ComparisonColumn> columns_of(const ComparisonResult& comparison, const LossLegend& loss,
                                         const Choice& choice);

}  // namespace hearsay::report
