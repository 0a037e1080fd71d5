#pragma once

// The metrics on which the scenarios of a comparison have expectations. Tables and charts always show these
// metrics.

#include <optional>
#include <string>
#include <vector>

#include "report/compare/comparison.hpp"
#include "scenario/condition.hpp"

namespace hearsay::report {

struct BoundedMetric {
  std::string name;  ///< As written in expectations, such as "commit_latency.p99".
  std::string during;
  scenario::Condition condition;  ///< The condition of the first expectation on the metric.
  /// The observed value in each row, in the unit of the bound. A latency is infinite if too many versions
  /// were lost.
  std::vector<std::optional<double>> values = {};

  /// Whether the metric's ordinary column, if the table has one, already shows the value that the bound is
  /// compared with. That holds for rates and times, unless `during` limits the bound to a part of the run.
  /// Other bounds are compared with the worst run, or with only that part, so they need an extra column.
  bool is_plain() const;

  /// Returns the column heading, such as "p99", "commit rate within 5s" or "lost (worst run)".
  std::string heading() const;

  /// Formats a value of the metric, such as "204ms", "99.5%" or "3".
  std::string format(double value) const;
};

/// Whether the user wrote this expectation, and it is a bound on a metric that can fail a run.
bool is_stated_bound(const scenario::Expectation& expectation);

/// Returns each bounded metric once, in the order of the expectations.
std::vector<BoundedMetric> bounded_metrics(const ComparisonResult& comparison);

/// Returns the observed value for the expectation with index `expectation`, in the unit of its bound. Returns
/// nothing if no run observed the metric.
std::optional<double> evaluated_value(const Result& result, std::size_t expectation);

}  // namespace hearsay::report
