#pragma once

// The table of checks: one file each, and one row in kinds.cpp.

#include <cmath>
#include <optional>
#include <string_view>
#include <vector>

#include "checks/check.hpp"

namespace hearsay::checks {

const std::vector<Kind>& kinds();

bool applies(const Kind& kind, const scenario::Scenario& scenario);

/// The metrics that expectations may name, in the order of the table.
const std::vector<const MetricSpec*>& metric_specs();

/// Null if there is none.
const MetricSpec* metric_named(std::string_view name);

/// The field of `stats` that is the value of the metric. Of a share, this is the count; see `share_of`.
inline std::int64_t value_of(const MetricSpec& metric, const metrics::MetricStats& stats) {
  if (metric.total == MetricSpec::Total::mean && stats.count > 1)
    return std::llround(static_cast<double>(stats.sum) / static_cast<double>(stats.count));
  return metric.total == MetricSpec::Total::max ? stats.max : stats.sum;
}
inline double share_of(const metrics::MetricStats& stats) {
  return stats.count == 0 ? 0 : static_cast<double>(stats.sum) / static_cast<double>(stats.count);
}

/// When a finding shows, in a run that ended at `end`. What time may mend shows only when the wait is over;
/// its own moment is that of its cause.
Tick shows_at(const metrics::Finding& finding, Tick end);

/// Says in a few words what is wrong, and names no cause: "Node 2 lacks version 7".
std::string title_of(const metrics::Finding& finding);

/// Why the scenario cannot have an expectation on this metric, or nothing if it can.
std::optional<std::string_view> why_not(const MetricSpec& metric, const scenario::Scenario& scenario);

/// The metrics of a scenario that must be 0 in this case.
std::vector<const MetricSpec*> metrics_that_are(MetricSpec::Zero zero, const scenario::Scenario& scenario);

/// Returns the warning of a run that has ended at its traffic limit, or null.
const metrics::Finding* storm_in(const metrics::Outcome& outcome);

/// Returns how many packets or messages had been sent when a storm ended the last run.
std::int64_t size_of_storm(const metrics::ProgramResult& run_result);

/// Says why a run with `cut_short` has no verdict: a storm has ended it, or its budget.
const char* why_cut_short(const metrics::ProgramResult& run_result);

/// How many findings tell of a version that did not arrive.
std::uint64_t losses_in(const metrics::ProgramResult& run_result);

}  // namespace hearsay::checks
