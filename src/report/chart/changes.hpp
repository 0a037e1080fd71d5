#pragma once

// Finds what differs most among the rows of a chart, and says it.

#include <string>
#include <vector>

#include "report/chart/panels.hpp"

namespace hearsay::report {

/// Where a row of the comparison lies in the chart, and how sentences name that place.
struct PlacedRow {
  std::size_t row;
  std::size_t line;
  double place;         ///< Rows of different lines are compared only if they share it.
  std::string on_line;  ///< "with fanout 4". It is empty if the chart has one line.
  std::string on_axis;  ///< "at a loss of 20% of packets". It is empty if the axis has one value.
  std::string briefly;  ///< "at 20%"
};

struct ChartChange {
  std::string headline;  ///< "The median latency is 3.5× as high with the new build as with the old build"
  std::string figures;   ///< A sentence with both values. It is empty if the headline has them.
  double size = 0;
};

/// Returns the differences that a reader must know, the most important one first. There is at least one.
/// `rows` must not be empty.
std::vector<ChartChange> changes_in(const ComparisonResult& comparison,
                                    const std::vector<PlottedMetric>& metrics,
                                    const std::vector<PlacedRow>& rows);

}  // namespace hearsay::report
