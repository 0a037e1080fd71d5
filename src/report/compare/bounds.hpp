#pragma once

// The metrics that the scenarios of a comparison bound. Tables and charts always show them.

#include <optional>
#include <string>
#include <vector>

#include "report/compare/comparison.hpp"
#include "scenario/condition.hpp"

namespace hearsay::report {

struct BoundedMetric {
  std::string name;  ///< It is as in expectations: "commit_latency.p99".
  std::string during;
  scenario::Condition condition;  ///< That of the first bound.
  /// One for each row, in the unit of the bounds. It is infinite if too many versions were lost.
  std::vector<std::optional<double>> values = {};

  /// Whether the value is the one that a table of all runs shows anyway. Other values are the worst run's.
  bool is_plain() const;

  /// Returns "p99", "commit rate within 5s" or "lost (worst run)".
  std::string heading() const;

  /// Returns "204ms", "99.5%" or "3".
  std::string format(double value) const;
};

/// Whether the user wrote this expectation, and it can fail a run.
bool is_stated_bound(const scenario::Expectation& expectation);

/// Returns each metric once, in the order of the expectations.
std::vector<BoundedMetric> bounded_metrics(const ComparisonResult& comparison);

/// Returns the value that was judged, in the unit of the bound. Returns nothing if no run has shown it.
std::optional<double> evaluated_value(const Result& result, std::size_t expectation);

}  // namespace hearsay::report
