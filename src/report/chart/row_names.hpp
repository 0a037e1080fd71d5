#pragma once

// Names the rows of a chart, and marks those that do not pass. A chart is often shared without its scenario,
// so a name includes the measured loss if that differs from the configured loss.

#include <string>
#include <vector>

#include "report/compare/comparison.hpp"

namespace hearsay::report {

/// Returns a name such as "loss 20%", "loss 60% (measured: 68.0% of packets)" or "gossip.fanout 3". `units`
/// must be empty unless the setting is a loss probability.
std::string name_of_setting(const Setting& setting, const metrics::Losses& losses,
                            const std::vector<LossName>& units);

struct RowName {
  std::string mark;  ///< "✗ " for a failure, "? " if inconclusive, else empty.
  std::string why;   ///< The reason for `mark`.
  /// The settings that the row shares with the other rows whose curves are in the same panel of the chart.
  /// Those rows differ in only one key: the loss probability if that varies, and otherwise the key with the
  /// most values.
  std::string group;
  std::string own;  ///< The setting that distinguishes the row within its group.

  std::string whole() const { return mark + group + (group.empty() ? "" : ", ") + own; }
};

std::vector<RowName> names_of_rows(const ComparisonResult& comparison, const LossLegend& loss);

}  // namespace hearsay::report
