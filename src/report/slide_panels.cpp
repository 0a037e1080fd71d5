#include "report/slide_panels.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "report/bounds.hpp"
#include "report/choice.hpp"
#include "report/comparison_cells.hpp"
#include "verdict/rates.hpp"

namespace hearsay::report {
namespace {

using PanelUnit = Slide::Panel::Unit;
using PlottedValue = std::optional<Slide::Value>;

constexpr std::size_t kMostPanels = 6;

template <typename ValueOf>
PlottedMetric plot_rows(const Comparison& comparison, Slide::Panel panel, ValueOf value_of) {
  PlottedMetric metric = {std::move(panel)};
  for (const Row& row : comparison.rows) metric.values.push_back(value_of(row));
  return metric;
}

PlottedMetric plot_rate(const Comparison& comparison) {
  const bool has_writes = comparison.rows.front().result.outcome.programs.has_value();
  return plot_rows(
      comparison, {has_writes ? "writes that commit" : "versions that commit", PanelUnit::share},
      [](const Row& row) {
        const verdict::CommitRate rate(row.result.outcome);
        return rate.value() ? PlottedValue(Slide::Value{*rate.value(), rate.interval()}) : std::nullopt;
      });
}

PlottedMetric plot_latency(const Comparison& comparison, std::string_view field, double share) {
  return plot_rows(
      comparison, {fmt::format("commit latency, {}", field), PanelUnit::time}, [share](const Row& row) {
        const metrics::Summary summary = metrics::summarize(row.result.outcome);
        const std::optional<Duration> latency = metrics::latency(summary, share);
        return summary.latencies.empty()
                   ? std::nullopt
                   : PlottedValue(Slide::Value{latency ? static_cast<double>(*latency) : INFINITY});
      });
}

PlottedMetric plot_bounded(const Comparison& comparison, const BoundedMetric& bounded) {
  const scenario::Condition& condition = bounded.condition;
  if (bounded.name == "commit_rate" && bounded.is_plain()) {
    PlottedMetric metric = plot_rate(comparison);
    metric.panel.bounds = bounded.bounds;
    return metric;
  }
  const bool is_latency = condition.metric == scenario::Metric::commit_latency;
  PlottedMetric metric = {{(is_latency ? "commit latency, " : "") + bounded.heading(),
                           condition.is_time()    ? PanelUnit::time
                           : condition.is_share() ? PanelUnit::share
                                                  : PanelUnit::count,
                           bounded.bounds}};
  for (const std::optional<double> value : bounded.values)
    metric.values.push_back(value ? PlottedValue(Slide::Value{*value}) : std::nullopt);
  return metric;
}

/// Plots the mean of a count in a run, or the longest time.
PlottedMetric plot_figure(const Comparison& comparison, const checks::Figure& figure) {
  const bool is_time = figure.unit == checks::Figure::Unit::time;
  const std::string title = fmt::format("{}{}", figure.in_row.empty() ? figure.label : figure.plain,
                                        is_time ? ", at most" : " per run");
  return plot_rows(comparison, {title, is_time ? PanelUnit::time : PanelUnit::count}, [&](const Row& row) {
    const std::optional<metrics::Tally> tally = tally_of(figure, row);
    if (!tally || tally->count == 0) return PlottedValue();
    if (tally->greatest == kNever) return PlottedValue(Slide::Value{INFINITY});
    return PlottedValue(Slide::Value{is_time ? static_cast<double>(tally->greatest)
                                             : static_cast<double>(tally->sum) / row.result.outcome.runs});
  });
}

PlottedMetric plot_cost(const Comparison& comparison) {
  std::string_view unit;
  PlottedMetric metric = plot_rows(comparison, {"", PanelUnit::count}, [&](const Row& row) {
    const std::optional<RowCost> cost = cost_of(row);
    if (cost && unit.empty()) unit = cost->unit;
    return cost && cost->unit == unit ? PlottedValue(Slide::Value{cost->amount}) : std::nullopt;
  });
  metric.panel.title = fmt::format("cost: {}", unit);
  return metric;
}

bool makes_a_row_worse(const Comparison& comparison, std::string_view metric) {
  return std::ranges::any_of(comparison.rows, [&](const Row& row) {
    return row.standing && std::ranges::any_of(row.standing->changes, [&](const regression::Change& change) {
             return change.subject == metric && change.is_worse();
           });
  });
}

}  // namespace

std::vector<PlottedMetric> metrics_to_plot(const Comparison& comparison) {
  std::vector<PlottedMetric> all;
  if (comparison.rows.empty()) return all;
  const auto add = [&](PlottedMetric metric) {
    if (std::ranges::any_of(metric.values, [](const PlottedValue& each) { return each.has_value(); }))
      all.push_back(std::move(metric));
  };
  const std::vector<BoundedMetric> bounded = bounded_metrics(comparison);
  const auto is_bounded = [&](std::string_view name) {
    return std::ranges::any_of(
        bounded, [&](const BoundedMetric& each) { return each.name == name && each.during.empty(); });
  };
  if (!is_bounded("commit_rate") && has_versions(comparison)) add(plot_rate(comparison));
  for (const BoundedMetric& metric : bounded) add(plot_bounded(comparison, metric));

  std::vector<const checks::Figure*> figures = figures_in(comparison);
  std::erase_if(figures, [&](const checks::Figure* each) {
    return each->name == kCostOfServers || is_bounded(each->name);
  });
  std::ranges::stable_sort(figures, {}, [&](const checks::Figure* each) {
    return std::pair(each->rank > 0 && !makes_a_row_worse(comparison, each->name), each->rank);
  });
  const bool has_latency = std::ranges::any_of(bounded, [](const BoundedMetric& each) {
    return each.condition.metric == scenario::Metric::commit_latency;
  });
  const std::size_t required = all.size();
  if (!has_latency && has_versions(comparison)) {
    add(plot_latency(comparison, "p50", 0.5));
    add(plot_latency(comparison, "p99", 0.99));
  }
  for (const checks::Figure* figure : figures) add(plot_figure(comparison, *figure));
  all.resize(std::min(all.size(), std::max(required, kMostPanels - 1)));
  add(plot_cost(comparison));
  return all;
}

}  // namespace hearsay::report
