#pragma once

// Names and values for the rows of a comparison, shared by all output formats.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checks/kinds.hpp"
#include "report/compare/comparison.hpp"

namespace hearsay::report {

/// Shortens a key for display: "fault.bad wifi.probability" becomes "bad wifi".
std::string short_key(const std::string& key);

/// Returns a setting as a phrase, such as "a loss of 42%" or "gossip.fanout = 4".
std::string named(const std::string& key, const std::string& value);

/// Parses a value such as "30%" (0.3), "200ms" (in microseconds) or "4". Returns nothing if it is not
/// numeric.
std::optional<double> number_of(const std::string& value);

/// Returns the name of the row's scenario, or its file if another file has a scenario of the same name.
std::string scenario_of(const ComparisonResult& comparison, const VariantResult& row);

/// Returns the indices of the runs in which an expectation fails. Warnings and expectations on rates do not
/// count.
std::set<std::size_t> failing_runs(const Result& result);
bool has_failing_runs(const ComparisonResult& comparison);

/// Returns the legend that explains "better" and "worse", and with `intervals` also the confidence intervals.
std::string legend(bool intervals = true);

/// Returns the sentences that `compare` and `check` append to their legend if the nodes are servers.
std::string legend_of_servers();

/// Returns a warning that names the rows in whose runs the real machine fell behind schedule, or "" if there
/// are none.
std::string note_on_lag(const ComparisonResult& comparison);

/// Whether the comparison varies both a loss probability and some other setting.
bool is_grid_of_losses(const ComparisonResult& comparison);

/// Whether the table needs the columns on versions, such as the commit rate and the latencies. They are
/// omitted only if no row publishes versions, and there are metrics of checks to show instead.
bool has_versions(const ComparisonResult& comparison);

/// Returns the metrics of checks that have a table label, and that some row has measured.
std::vector<const checks::MetricSpec*> metrics_in(const ComparisonResult& comparison);

/// Formats a check's metric for one row: the longest time of all runs, or for most counts the mean per run.
std::string metric_cell(const checks::MetricSpec& metric, const VariantResult& row);

std::string per_run(std::uint64_t count, const VariantResult& row);

/// Formats an interval, such as "99.91..99.98%".
std::string interval_cell(const verdict::Interval& interval);

/// Whether the metric is missing or zero in every row.
bool is_blank(const checks::MetricSpec& metric, const ComparisonResult& comparison);

/// Returns the share of the planned writes that a program acknowledged. Returns nothing for built-in nodes,
/// for a run that was cut short, or if there are no writes.
std::optional<double> share_acknowledged(const VariantResult& row);

/// Whether `share_acknowledged` differs between rows by at least 10 percentage points.
bool differ_in_writes(const ComparisonResult& comparison);

/// Formats a ratio, such as "3.5×".
std::string ratio_in_words(double ratio);

/// Returns the statistics of a check's metric in `row`, or nothing if the row did not measure it.
std::optional<metrics::MetricStats> stats_of(const checks::MetricSpec& metric, const VariantResult& row);

/// Returns the change in commit rate from the reference to `row`, or null if it is unknown.
const regression::Change* commits_of(const VariantResult& row);

}  // namespace hearsay::report
