#pragma once

// Names and values of the rows of a comparison, which all formats share.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checks/kinds.hpp"
#include "report/compare/comparison.hpp"

namespace hearsay::report {

/// A shorter name for a key: "bad wifi" for "fault.bad wifi.probability".
std::string short_key(const std::string& key);

/// "a loss of 42%", "gossip.fanout = 4".
std::string named(const std::string& key, const std::string& value);

/// The number in "30%", "200ms" or "4". Nothing if the value is not a number.
std::optional<double> number_of(const std::string& value);

/// The name of the row's scenario; its file if another file has a scenario of the same name.
std::string scenario_of(const ComparisonResult& comparison, const VariantResult& row);

/// The runs in which an expectation fails. Warnings and expectations on rates do not count.
std::set<std::size_t> failing_runs(const Result& result);
bool has_failing_runs(const ComparisonResult& comparison);

/// Explains the columns that need it, one sentence per line.
std::string legend(bool intervals = true);

/// What the legend of a comparison or a check adds for servers.
std::string legend_of_servers();

/// Names the rows in which the machine lagged. It is empty if there is none.
std::string note_on_lag(const ComparisonResult& comparison);

/// Whether the loss and other settings vary.
bool is_grid_of_losses(const ComparisonResult& comparison);

/// Whether any row has versions.
bool has_versions(const ComparisonResult& comparison);

/// The metrics of checks that some row has, and that tables show.
std::vector<const checks::MetricSpec*> metrics_in(const ComparisonResult& comparison);

/// Returns the longest time of all runs, or the mean count of a run.
std::string metric_cell(const checks::MetricSpec& metric, const VariantResult& row);

std::string per_run(std::uint64_t count, const VariantResult& row);

/// Returns "99.91..99.98%".
std::string interval_cell(const verdict::Interval& interval);

/// Whether the metric is empty or zero in each row.
bool is_blank(const checks::MetricSpec& metric, const ComparisonResult& comparison);

/// Returns the share of its writes that a program acknowledged. It is empty for other nodes, or without
/// writes.
std::optional<double> share_acknowledged(const VariantResult& row);

/// Whether that share differs clearly among the rows.
bool differ_in_writes(const ComparisonResult& comparison);

/// Returns "3.5×".
std::string ratio_in_words(double ratio);

/// Nothing if the row lacks the metric.
std::optional<metrics::MetricStats> stats_of(const checks::MetricSpec& metric, const VariantResult& row);

/// How the commit rate of a row differs from that of the reference; null: that is not known.
const regression::Change* commits_of(const VariantResult& row);

}  // namespace hearsay::report
