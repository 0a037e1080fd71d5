#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/kinds.hpp"
#include "report/compare/cells.hpp"
#include "report/compare/choice.hpp"
#include "report/compare/comparison.hpp"
#include "report/csv_field.hpp"
#include "verdict/rates.hpp"

namespace hearsay::report {
namespace {

template <typename Value>
std::string or_empty(const std::optional<Value>& value) {
  return value ? fmt::format("{}", *value) : "";
}

std::string in_ms(const std::optional<Duration>& span) {
  return span ? fmt::format("{}", milliseconds(*span)) : "";
}

std::string line(const std::vector<std::string>& values) {
  std::string text;
  for (const std::string& value : values) text += (text.empty() ? "" : ",") + csv_field(value);
  return text + "\r\n";
}

std::vector<std::string> header(const ComparisonResult& comparison) {
  std::vector<std::string> names = {"scenario"};
  if (!comparison.rows.empty())
    for (const Setting& setting : comparison.rows.front().settings) names.push_back(setting.key);
  names.insert(names.end(), {"world", "runs", "versions", "commit_rate", "low", "high", "p50_ms", "p90_ms",
                             "p99_ms", "coverage", "per_version", "theory", "difference", "difference_low",
                             "difference_high", "standing", "winner"});
  for (const checks::MetricSpec* metric : metrics_in(comparison))
    names.push_back(std::string(metric->name) +
                    (metric->unit == checks::MetricSpec::Unit::time ? "_ms" : ""));
  for (const LossName& unit : kLossNames) names.emplace_back(unit.key);
  names.insert(names.end(), {"dropping_faults", "loss_without_partitions", "failing_runs", "clock_wait_ms",
                             "unacknowledged", "bytes_per_write"});
  return names;
}

void add_ranking(const ComparisonResult& comparison, const VariantResult& row,
                 std::vector<std::string>& values) {
  if (commits_of(row) == nullptr) {
    values.insert(values.end(), {"", "", "",
                                 row.reference  ? "reference"
                                 : row.relative ? std::string(to_string(row.relative->is))
                                                : ""});
    return;
  }
  const regression::Change& commits = row.relative->changes.front();
  values.push_back(fmt::format("{}", commits.now - commits.before));
  const verdict::Interval limits = difference_limits(comparison, row);
  values.insert(values.end(), {fmt::format("{}", limits.low), fmt::format("{}", limits.high)});
  values.emplace_back(to_string(row.relative->is));
}

std::string metric_field(const checks::MetricSpec& metric, const VariantResult& row) {
  const std::optional<metrics::MetricStats> stats = stats_of(metric, row);
  if (!stats || stats->count == 0) return "";
  const std::int64_t value = checks::value_of(metric, *stats);
  if (metric.unit == checks::MetricSpec::Unit::count) return fmt::to_string(value);
  return value == kNever ? "inf" : in_ms(value);
}

std::vector<std::string> values(const ComparisonResult& comparison,
                                const std::vector<const checks::MetricSpec*>& metrics,
                                const VariantResult& row) {
  const metrics::Outcome& outcome = row.result.outcome;
  const metrics::Summary summary = metrics::summarize(outcome);
  const verdict::CommitRate rate(outcome);
  const verdict::Interval interval = rate.interval();
  std::vector<std::string> all = {scenario_of(comparison, row)};
  for (const Setting& setting : row.settings) all.push_back(setting.value);
  all.insert(all.end(),
             {outcome.world, fmt::to_string(outcome.runs), fmt::to_string(rate.versions()),
              or_empty(rate.value()), fmt::format("{}", interval.low), fmt::format("{}", interval.high)});
  for (const double share : {0.5, 0.9, 0.99}) all.push_back(in_ms(measured_latency(summary, share)));
  all.push_back(summary.latencies.empty() ? "" : fmt::format("{}", summary.coverage));
  all.push_back(fmt::format("{}", summary.per_version));
  all.push_back(or_empty(row.theory));
  add_ranking(comparison, row, all);
  all.emplace_back(row.winner ? "yes" : "no");
  for (const checks::MetricSpec* metric : metrics) all.push_back(metric_field(*metric, row));
  for (const LossName& unit : kLossNames) all.push_back(or_empty(loss_rate(losses_of(row.result), unit)));
  all.push_back(fmt::format("{}", fmt::join(dropping_faults(row.result), "; ")));
  all.push_back(or_empty(losses_without_cuts(row.result).begin()->second.rate()));
  all.push_back(fmt::to_string(failing_runs(row.result).size()));
  all.push_back(in_ms(outcome.waited()));
  all.push_back(outcome.programs ? fmt::to_string(outcome.programs->unanswered) : "");
  const std::optional<RowCost> cost = cost_of(row);
  all.push_back(cost && cost->unit == kBytesPerWrite ? fmt::to_string(cost->amount) : "");
  return all;
}

}  // namespace

std::string to_csv(const ComparisonResult& comparison) {
  std::string text = line(header(comparison));
  const std::vector<const checks::MetricSpec*> metrics = metrics_in(comparison);
  for (const VariantResult& row : comparison.rows) text += line(values(comparison, metrics, row));
  return text;
}

}  // namespace hearsay::report
