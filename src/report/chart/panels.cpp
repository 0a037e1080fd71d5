#include "report/chart/panels.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "report/compare/bounds.hpp"
#include "report/compare/cells.hpp"
#include "report/compare/choice.hpp"
#include "verdict/rates.hpp"

namespace hearsay::report {
namespace {

using PanelUnit = Chart::Panel::Unit;
using PlottedValue = std::optional<Chart::Value>;

constexpr std::size_t kMaxPanels = 6;

template <typename ValueOf>
PlottedMetric plot_rows(const ComparisonResult& comparison, Chart::Panel panel, ValueOf value_of) {
  PlottedMetric metric = {std::move(panel)};
  for (const VariantResult& row : comparison.rows) metric.values.push_back(value_of(row));
  return metric;
}

PlottedMetric plot_rate(const ComparisonResult& comparison) {
  const bool has_writes = comparison.rows.front().result.outcome.programs.has_value();
  return plot_rows(
      comparison, {has_writes ? "writes that commit" : "versions that commit", PanelUnit::share},
      [](const VariantResult& row) {
        const verdict::CommitRate rate(row.result.outcome);
        return rate.value() ? PlottedValue(Chart::Value{*rate.value(), rate.interval()}) : std::nullopt;
      });
}

PlottedMetric plot_acknowledged(const ComparisonResult& comparison) {
  PlottedMetric metric =
      plot_rows(comparison, {"writes that are acknowledged", PanelUnit::share}, [](const VariantResult& row) {
        const std::optional<double> share = share_acknowledged(row);
        return share ? PlottedValue(Chart::Value{*share}) : std::nullopt;
      });
  metric.noun = "the share of acknowledged writes";
  metric.role = PlottedMetric::Role::acknowledged;
  return metric;
}

PlottedMetric plot_passes(const ComparisonResult& comparison) {
  PlottedMetric metric =
      plot_rows(comparison, {"runs that pass", PanelUnit::share}, [](const VariantResult& row) {
        const auto failing = static_cast<double>(count_failing_runs(row.result));
        return PlottedValue(Chart::Value{1 - failing / std::max(row.result.outcome.runs, 1U)});
      });
  metric.noun = "the share of passing runs";
  metric.role = PlottedMetric::Role::passes;
  return metric;
}

PlottedMetric plot_latency(const ComparisonResult& comparison, std::string_view field, double share) {
  return plot_rows(
      comparison, {fmt::format("commit latency, {}", field), PanelUnit::time},
      [share](const VariantResult& row) {
        const metrics::Summary summary = metrics::summarize(row.result.outcome);
        const std::optional<Duration> latency = metrics::latency(summary, share);
        return summary.latencies.empty()
                   ? std::nullopt
                   : PlottedValue(Chart::Value{latency ? static_cast<double>(*latency) : INFINITY});
      });
}

PlottedMetric plot_bounded(const BoundedMetric& bounded) {
  const scenario::Condition& condition = bounded.condition;
  const bool is_latency = condition.metric == scenario::MetricId::commit_latency;
  PlottedMetric metric = {{(is_latency ? "commit latency, " : "") + bounded.heading(),
                           condition.is_time()    ? PanelUnit::time
                           : condition.is_share() ? PanelUnit::share
                                                  : PanelUnit::count,
                           bounded.bounds}};
  metric.noun = "the value of " + metric.panel.title;
  metric.role = PlottedMetric::Role::extreme;
  for (const std::optional<double> value : bounded.values)
    metric.values.push_back(value ? PlottedValue(Chart::Value{*value}) : std::nullopt);
  return metric;
}

/// Plots the mean of a count in a run, or the longest time.
PlottedMetric plot_metric(const ComparisonResult& comparison, const checks::MetricSpec& metric) {
  const bool is_time = metric.unit == checks::MetricSpec::Unit::time;
  const std::string title = fmt::format("{}{}", metric.in_test_row.empty() ? metric.label : metric.plain,
                                        is_time ? ", at most" : " per run");
  return plot_rows(
      comparison, {title, is_time ? PanelUnit::time : PanelUnit::count}, [&](const VariantResult& row) {
        const std::optional<metrics::MetricStats> stats = stats_of(metric, row);
        if (!stats || stats->count == 0) return PlottedValue();
        if (stats->max == kNever) return PlottedValue(Chart::Value{INFINITY});
        return PlottedValue(Chart::Value{is_time
                                             ? static_cast<double>(stats->max)
                                             : static_cast<double>(stats->sum) / row.result.outcome.runs});
      });
}

PlottedMetric plot_cost(const ComparisonResult& comparison) {
  std::string_view unit;
  PlottedMetric metric = plot_rows(comparison, {"", PanelUnit::count}, [&](const VariantResult& row) {
    const std::optional<RowCost> cost = cost_of(row);
    if (cost && unit.empty()) unit = cost->unit;
    return cost && cost->unit == unit ? PlottedValue(Chart::Value{cost->amount}) : std::nullopt;
  });
  metric.panel.title = fmt::format("cost: {}", unit);
  metric.noun = fmt::format("the cost in {}", unit);
  return metric;
}

/// Whether a metric of traffic is not in about the same proportion to the bytes in all rows.
bool differs_from_bytes(const ComparisonResult& comparison, const PlottedMetric& traffic) {
  constexpr double kAnotherWay = 2;
  const PlottedMetric bytes = plot_metric(comparison, *checks::metric_named(kCostOfServers));
  double min = INFINITY;
  double max = 0;
  for (std::size_t row = 0; row < comparison.rows.size(); ++row) {
    const PlottedValue& own = traffic.values[row];
    const PlottedValue& all = bytes.values[row];
    if (!own || !all) continue;
    const double share = (own->value + 1) / (all->value + 1);
    min = std::min(min, share);
    max = std::max(max, share);
  }
  return max > kAnotherWay * min;
}

bool makes_a_row_worse(const ComparisonResult& comparison, std::string_view metric) {
  return std::ranges::any_of(comparison.rows, [&](const VariantResult& row) {
    return row.relative && std::ranges::any_of(row.relative->changes, [&](const regression::Change& change) {
             return change.name == metric && change.is_worse();
           });
  });
}

}  // namespace

std::vector<PlottedMetric> metrics_to_plot(const ComparisonResult& comparison) {
  std::vector<PlottedMetric> all;
  if (comparison.rows.empty()) return all;
  const auto add = [&](PlottedMetric metric) {
    if (std::ranges::any_of(metric.values, [](const PlottedValue& each) { return each.has_value(); }))
      all.push_back(std::move(metric));
  };
  const std::vector<BoundedMetric> bounded = bounded_metrics(comparison);
  const auto bounds_of = [&](std::string_view name) {
    const auto found = std::ranges::find_if(
        bounded, [&](const BoundedMetric& each) { return each.name == name && each.during.empty(); });
    return found == bounded.end() ? std::vector<MetricBound>() : found->bounds;
  };
  constexpr std::string_view kRate = "commit_rate";
  constexpr std::string_view kMedian = "commit_latency.p50";
  if (has_versions(comparison)) {
    PlottedMetric rate = plot_rate(comparison);
    rate.panel.bounds = bounds_of(kRate);
    rate.role = PlottedMetric::Role::rate;
    add(std::move(rate));
    PlottedMetric median = plot_latency(comparison, "p50", 0.5);
    median.panel.bounds = bounds_of(kMedian);
    median.noun = "the median latency";
    median.role = PlottedMetric::Role::median;
    add(std::move(median));
  }
  bool has_latency = false;
  for (const BoundedMetric& metric : bounded) {
    if (metric.during.empty() && (metric.name == kRate || metric.name == kMedian)) continue;
    add(plot_bounded(metric));
    has_latency |= metric.condition.metric == scenario::MetricId::commit_latency;
  }
  if (differ_in_writes(comparison)) add(plot_acknowledged(comparison));
  if (comparison.rows.front().result.outcome.programs && has_failing_runs(comparison))
    add(plot_passes(comparison));
  const std::size_t required = all.size();

  std::vector<const checks::MetricSpec*> metrics = metrics_in(comparison);
  std::erase_if(metrics, [&](const checks::MetricSpec* each) {
    return each->name == kCostOfServers || !bounds_of(each->name).empty() || is_blank(*each, comparison);
  });
  std::ranges::stable_sort(metrics, {}, [&](const checks::MetricSpec* each) {
    return std::pair(each->rank > 0 && !makes_a_row_worse(comparison, each->name), each->rank);
  });
  if (!has_latency && has_versions(comparison)) {
    PlottedMetric tail = plot_latency(comparison, "p99", 0.99);
    tail.noun = "the latency at p99";
    tail.role = PlottedMetric::Role::extreme;
    add(std::move(tail));
  }
  bool has_other_traffic = false;
  for (const checks::MetricSpec* spec : metrics) {
    PlottedMetric metric = plot_metric(comparison, *spec);
    if (spec->is_traffic &&
        (!differs_from_bytes(comparison, metric) || std::exchange(has_other_traffic, true)))
      continue;
    metric.noun = fmt::format(
        "the {} {}", spec->unit == checks::MetricSpec::Unit::time ? "longest" : "number of", spec->plain);
    add(std::move(metric));
  }
  all.resize(std::min(all.size(), std::max(required, kMaxPanels - 1)));
  add(plot_cost(comparison));
  return all;
}

}  // namespace hearsay::report
