#pragma once

// Chooses the metrics that the chart of a comparison shows.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "report/chart/chart.hpp"

namespace hearsay::report {

struct PlottedMetric {
  Chart::Panel panel;
  std::vector<std::optional<Chart::Value>> values = {};  ///< one for each row
  std::string noun = {};                                 ///< For a headline: "the median latency".
  enum class Role : std::uint8_t { other, rate, acknowledged, passes, median, extreme } role = Role::other;
};

/// Returns the commit rate, the median latency, the bounded metrics and the cost. If programs differ in their
/// passing runs or acknowledged writes, it adds those. Up to six panels in all, it
/// adds other metrics, first those in which a row is worse. It leaves out what is empty or zero throughout,
/// and traffic that only follows the cost.
std::vector<PlottedMetric> metrics_to_plot(const ComparisonResult& comparison);

}  // namespace hearsay::report
