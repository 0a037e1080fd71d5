#pragma once

// Chooses the metrics that the chart of a comparison shows.

#include <optional>
#include <vector>

#include "report/chart.hpp"

namespace hearsay::report {

struct PlottedMetric {
  Chart::Panel panel;
  std::vector<std::optional<Chart::Value>> values = {};  ///< one for each row
};

/// Returns the bounded metrics, the commit rate and the cost. Up to six panels in all, it adds the latency
/// and the metrics of servers, first those in which a row is worse.
std::vector<PlottedMetric> metrics_to_plot(const ComparisonResult& comparison);

}  // namespace hearsay::report
