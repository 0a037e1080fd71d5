#pragma once

// The table of all checks, and lookups of their metrics. Each check has one source file, and one row in
// kinds.cpp.

#include <cmath>
#include <optional>
#include <string_view>
#include <vector>

#include "checks/check.hpp"

namespace hearsay::checks {

const std::vector<Kind>& kinds();

bool applies(const Kind& kind, const scenario::Scenario& scenario);

/// Returns the metrics that expectations may name, in the order of the table.
const std::vector<const MetricSpec*>& metric_specs();

/// Returns the metric with this name, or null.
const MetricSpec* metric_named(std::string_view name);

/// Returns the value of `metric` from its statistics. For a fraction this is the numerator; see `share_of`.
inline std::int64_t value_of(const MetricSpec& metric, const metrics::MetricStats& stats) {
  if (metric.total == MetricSpec::Total::mean && stats.count > 1)
    return std::llround(static_cast<double>(stats.sum) / static_cast<double>(stats.count));
  return metric.total == MetricSpec::Total::max ? stats.max : stats.sum;
}
inline double share_of(const metrics::MetricStats& stats) {
  return stats.count == 0 ? 0 : static_cast<double>(stats.sum) / static_cast<double>(stats.count);
}

/// Returns when `finding` became visible in a run that ended at `end`. Normally that is `finding.at`. But if
/// the cluster might have recovered from the finding, `at` is only the time of its cause, and the finding
/// became visible when the run stopped waiting for a recovery.
Tick shows_at(const metrics::Finding& finding, Tick end);

/// Returns a short title that says what is wrong and names no cause, such as "Node 2 lacks write 7".
std::string title_of(const metrics::Finding& finding);

/// Returns why `scenario` cannot have an expectation on `metric`, or nothing if it can.
std::optional<std::string_view> why_not(const MetricSpec& metric, const scenario::Scenario& scenario);

/// Returns the metrics that apply to `scenario`, and whose `MetricSpec::zero` equals `zero`. That field says
/// when a metric must be 0 by default.
std::vector<const MetricSpec*> metrics_that_are(MetricSpec::Zero zero, const scenario::Scenario& scenario);

/// Returns the warning about a traffic storm if the run ended at its traffic limit, or else null.
const metrics::Finding* storm_in(const metrics::Outcome& outcome);

/// Returns how many packets or messages had been sent when a traffic storm ended the last run.
std::int64_t size_of_storm(const metrics::ProgramResult& run_result);

/// Returns why a run that was stopped early (`ProgramResult::cut_short`) has no verdict: either a traffic
/// storm or its work budget ended it.
const char* why_cut_short(const metrics::ProgramResult& run_result);

/// Returns the number of findings about writes that did not arrive.
std::uint64_t losses_in(const metrics::ProgramResult& run_result);

}  // namespace hearsay::checks
