#pragma once

// Names the rows of a chart, and marks those that do not pass. People share a chart without its scenario, so
// a name has the measured loss if that differs from the one that was set.

#include <string>
#include <vector>

#include "report/compare/comparison.hpp"

namespace hearsay::report {

/// Returns "loss 20%", "loss 60% (68.0% of packets in all)" or "gossip.fanout 3". `units` is empty unless the
/// key sets a loss.
std::string name_of_setting(const Setting& setting, const metrics::Losses& losses,
                            const std::vector<LossName>& units);

struct RowName {
  std::string mark;   ///< "✗ ", "? " or ""
  std::string why;    ///< It gives the reason for the mark.
  std::string group;  ///< The rows of a group differ only in the loss, or else in the key with most values.
  std::string own;    ///< It tells the row from the others of its group.

  std::string whole() const { return mark + group + (group.empty() ? "" : ", ") + own; }
};

std::vector<RowName> names_of_rows(const ComparisonResult& comparison, const LossLegend& loss);

}  // namespace hearsay::report
