#include "report/compare/columns.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "base/rounded.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "checks/membership_views.hpp"
#include "report/check/change_text.hpp"
#include "report/compare/bounds.hpp"
#include "report/compare/cells.hpp"
#include "report/metric_cells.hpp"
#include "report/run/result_tables.hpp"
#include "verdict/rates.hpp"

namespace hearsay::report {
namespace {

/// Formats a difference of two shares in percentage points. Adding 0.0 avoids the output "-0.0".
std::string points(double difference) {
  return fmt::format("{:+.1f}", std::round(1'000 * difference) / 10 + 0.0);
}

/// Formats the difference in commit rate from the reference row. Returns "-" if either row has writes that
/// its commit rate leaves out (`unchecked_writes`). The statistical comparison counts those, so its
/// difference would not match the commit rates in the table.
std::string difference_cell(const ComparisonResult& comparison, const VariantResult& row) {
  if (row.reference) return "reference";
  const VariantResult* const reference = reference_for(comparison, row);
  if (commits_of(row) == nullptr || unchecked_writes(row.result.outcome) > 0 ||
      (reference != nullptr && unchecked_writes(reference->result.outcome) > 0))
    return "-";
  const regression::Change& commits = *commits_of(row);
  std::string text = points(commits.now - commits.before);
  if (commits.statistics.interval)
    text += fmt::format(" ({}..{})", points(commits.statistics.interval->low),
                        points(commits.statistics.interval->high));
  return text;
}

constexpr std::string_view kRateWithin = "commit_rate(within = \"";

std::string short_name_of(const std::string& metric) {
  if (metric == "commit_rate") return "commits";
  if (metric.starts_with(kRateWithin))
    return "within " + metric.substr(kRateWithin.size(), metric.rfind('"') - kRateWithin.size());
  if (metric == "coverage") return "nodes reached";
  if (metric == "messages.sent") return "messages";
  return printable(metric.starts_with("commit_latency.") ? metric.substr(metric.find('.') + 1) : metric);
}

/// Summarizes how a row compares with the reference, such as "worse: p50".
std::string remark(const std::optional<RelativeResult>& relative) {
  if (!relative) return "";
  if (relative->is == RelativeResult::Status::alike) return relative->looks_worse() ? "looks worse" : "";
  if (std::ranges::contains(relative->changes, regression::Reason::new_bug, &regression::Change::reason))
    return "worse: a new failure";
  if (!relative->gain.empty()) return "trade: " + short_name_of(relative->gain);
  return fmt::format("{}{}{}", to_string(relative->is), relative->in.empty() ? "" : ": ",
                     short_name_of(relative->in));
}

bool any_never_entered(const ComparisonResult& comparison) {
  return std::ranges::any_of(comparison.rows, [](const VariantResult& row) {
    return std::ranges::any_of(row.result.outcome.versions, &metrics::VersionRecord::never_entered);
  });
}

std::string heading_of_metric(const checks::MetricSpec& metric) {
  const bool is_greatest =
      metric.unit == checks::MetricSpec::Unit::count && metric.total == checks::MetricSpec::Total::max;
  return fmt::format("{}{}", metric.is_traffic || metric.in_test_row.empty() ? metric.label : metric.plain,
                     is_greatest ? " (max)" : "");
}

/// Returns the row's longest time for `metric`, or its median latency if `metric` is null. Returns 0 if the
/// time is unknown or infinite.
Duration time_in(const VariantResult& row, const checks::MetricSpec* metric) {
  if (metric == nullptr)
    return metrics::measured_latency(metrics::summarize(row.result.outcome), 0.5).value_or(0);
  const std::optional<metrics::MetricStats> stats = stats_of(*metric, row);
  return !stats || stats->max == kNever || stats->max_censored > stats->max ? 0 : stats->max;
}

std::string ratio_cell(Duration before, Duration now) {
  if (before == 0 || now == 0) return "-";
  const std::string ratio =
      ratio_in_words(static_cast<double>(std::max(before, now)) / static_cast<double>(std::min(before, now)));
  return ratio == ratio_in_words(1) ? "as fast" : ratio + (now > before ? " slower" : " faster");
}

/// Returns the metrics that have made a row better or worse.
std::set<std::string> deciding_metrics(const ComparisonResult& comparison) {
  std::set<std::string> metrics;
  for (const VariantResult& row : comparison.rows)
    for (const std::optional<RelativeResult>* relative : {&row.relative, &row.at_equal_loss})
      if (*relative && !(*relative)->in.empty()) metrics.insert((*relative)->in);
  return metrics;
}

const regression::Change* change_in(const VariantResult& row, const std::string& metric) {
  if (!row.relative) return nullptr;
  const auto found = std::ranges::find(row.relative->changes, metric, &regression::Change::name);
  return found == row.relative->changes.end() ? nullptr : &*found;
}

class ColumnList {
 public:
  explicit ColumnList(const ComparisonResult& comparison) : comparison_(comparison) {}

  template <typename CellOf>
  void add(Table::Column head, CellOf cell_of, std::string_view metric = "") {
    ComparisonColumn& column = all_.emplace_back(ComparisonColumn{std::move(head), {}, std::string(metric)});
    for (const VariantResult& row : comparison_.rows) column.cells.push_back(cell_of(row));
  }

  std::size_t index_of(const VariantResult& row) const {
    return static_cast<std::size_t>(&row - comparison_.rows.data());
  }

  void add_versions(bool has_bounds) {
    const bool has_metrics = !metrics_in(comparison_).empty();
    std::vector<metrics::Summary> summaries;
    std::vector<verdict::CommitRate> rates;
    for (const VariantResult& row : comparison_.rows) {
      summaries.push_back(metrics::summarize(row.result.outcome));
      rates.emplace_back(row.result.outcome);
    }
    const auto summary = [&](const VariantResult& row) -> const metrics::Summary& {
      return summaries[index_of(row)];
    };
    const auto rate = [&](const VariantResult& row) -> const verdict::CommitRate& {
      return rates[index_of(row)];
    };
    const auto add_latency = [&](const std::string& field, double share, int rank) {
      add(
          {field, Align::right, rank},
          [&](const VariantResult& row) {
            return latency_cell(summary(row), share, row.result.scenario.publish.deadline);
          },
          "commit_latency." + field);
    };
    add(
        {"commit rate", Align::right},
        [&](const VariantResult& row) { return share_cell(rate(row).value()); }, "commit_rate");
    const auto unchecked = [](const VariantResult& row) { return unchecked_writes(row.result.outcome); };
    if (std::ranges::any_of(comparison_.rows, unchecked))
      add({"unchecked writes", Align::right}, [&](const VariantResult& row) {
        return fmt::format("{}/{}", unchecked(row), unchecked(row) + summary(row).published);
      });
    if (differ_in_writes(comparison_))
      add(
          {"acknowledged", Align::right},
          [](const VariantResult& row) { return share_cell(share_acknowledged(row)); }, "acknowledged");
    add({"interval", Align::right, 7}, [&](const VariantResult& row) {
      return rate(row).value() ? interval_cell(rate(row).interval()) : "-";
    });
    if (any_never_entered(comparison_))
      add({"reached no node", Align::right},
          [&](const VariantResult& row) { return per_run(summary(row).never_entered, row) + " per run"; });
    add({"theory", Align::right, 6}, [](const VariantResult& row) { return share_cell(row.theory); });
    add_latency("p50", 0.5, 0);
    add_latency("p90", 0.9, 8);
    add_latency("p99", 0.99, 3);
    add(
        {"nodes reached", Align::right, 8},
        [&](const VariantResult& row) {
          return summary(row).latencies.empty() ? "-" : rounded_share(summary(row).coverage);
        },
        "coverage");
    const bool is_cost = std::ranges::any_of(
        comparison_.rows, [](const VariantResult& row) { return !row.result.scenario.programs.server; });
    const bool has_writes = std::ranges::any_of(
        comparison_.rows, [](const VariantResult& row) { return row.result.outcome.programs.has_value(); });
    add(
        {has_writes ? "msgs/write" : "msgs/version", Align::right, is_cost ? 0 : 9},
        [&](const VariantResult& row) { return rounded_number(summary(row).per_version); }, "messages.sent");
    add({"difference", Align::right, has_metrics || has_bounds ? 7 : 5},
        [&](const VariantResult& row) { return difference_cell(comparison_, row); });
  }

  /// Adds the column "bytes/write" if some row has measured that. The column of bytes per run then gets the
  /// rank `kRankOfDetails`, so that it is among the first to be dropped.
  void add_bytes_per_write() {
    const auto bytes = std::ranges::find(all_, kCostOfServers, &ComparisonColumn::metric);
    const auto cell_of = [](const VariantResult& row) {
      const std::optional<RowCost> cost = cost_of(row);
      return cost && cost->unit == kBytesPerWrite ? rounded_number(cost->amount) : "-";
    };
    if (bytes == all_.end() ||
        std::ranges::all_of(comparison_.rows, [&](const VariantResult& row) { return cell_of(row) == "-"; }))
      return;
    bytes->head.rank = kRankOfDetails;
    add({"bytes/write", Align::right}, cell_of);
  }

  /// Adds a column with the speed ratio between the new and the old build. It uses the median latency, or
  /// without writes the first time metric that the checks measured.
  void add_ratio() {
    const std::vector<const checks::MetricSpec*> all = metrics_in(comparison_);
    const auto time = std::ranges::find_if(all, [this](const checks::MetricSpec* each) {
      return each->unit == checks::MetricSpec::Unit::time && !is_blank(*each, comparison_);
    });
    if (!has_versions(comparison_) && time == all.end()) return;
    const checks::MetricSpec* const metric = has_versions(comparison_) ? nullptr : *time;
    if (metric != nullptr) keep(std::string(metric->name));
    add({fmt::format("{} against old", metric == nullptr ? "p50" : metric->label), Align::left},
        [&](const VariantResult& row) {
          const VariantResult* const old = reference_for(comparison_, row);
          return row.reference || old == nullptr ? ""
                                                 : ratio_cell(time_in(*old, metric), time_in(row, metric));
        });
  }

  void show_bounded(const BoundedMetric& metric) {
    if (metric.is_plain() && keep(metric.name)) return;
    const bool replaces_mean =
        metric.condition.metric == scenario::MetricId::of_check && metric.name != kCostOfServers;
    if (const auto mean = std::ranges::find(all_, metric.name, &ComparisonColumn::metric);
        replaces_mean && mean != all_.end())
      mean->head.rank = kRankOfDetails;
    add(
        {metric.heading(), Align::right},
        [&](const VariantResult& row) {
          if (metric.condition.quantile > 0 && metric.during.empty())
            return latency_cell(metrics::summarize(row.result.outcome), metric.condition.quantile,
                                row.result.scenario.publish.deadline);
          const std::optional<double> value = metric.values[index_of(row)];
          return value ? metric.format(*value) : "-";
        },
        metric.is_plain() ? metric.name : "");
  }

  /// Ensures that the table shows a metric that made a row better or worse. If the metric has no column, adds
  /// one with the compared values.
  void show_deciding(const std::string& metric) {
    const auto compared = std::ranges::find_if(
        comparison_.rows, [&](const VariantResult& row) { return change_in(row, metric) != nullptr; });
    if (keep(metric) || compared == comparison_.rows.end()) return;
    const regression::Change& first = *change_in(*compared, metric);
    // Add no column for a signature or an expectation, since the column "passing runs" and those from
    // `show_bounded` already cover them. A commit rate with a time limit does get one.
    if (first.kind == regression::Kind::signature ||
        (first.kind == regression::Kind::bound && !metric.starts_with(kRateWithin)))
      return;
    add({short_name_of(metric), Align::right}, [&](const VariantResult& row) -> std::string {
      const regression::Change* const change = change_in(row, metric);
      if (!row.reference) return change == nullptr ? "-" : format_new_value(*change);
      for (const VariantResult& other : comparison_.rows)
        if (const regression::Change* const own = change_in(other, metric);
            own != nullptr && reference_for(comparison_, other) == &row)
          return format_value(*own, own->before);
      return "-";
    });
  }

  std::vector<ComparisonColumn> take() && { return std::move(all_); }

 private:
  /// Marks the column of `metric` as never to be dropped. Returns false if there is no such column.
  bool keep(const std::string& metric) {
    const auto found = std::ranges::find(all_, metric, &ComparisonColumn::metric);
    if (found != all_.end()) found->head.rank = 0;
    return found != all_.end();
  }

  const ComparisonResult& comparison_;
  std::vector<ComparisonColumn> all_;
};

}  // namespace

std::vector<ComparisonColumn> columns_of(const ComparisonResult& comparison, const LossLegend& loss,
                                         const Choice& choice) {
  ColumnList list(comparison);
  if (comparison.by_scenario)
    list.add({"scenario", Align::left},
             [&](const VariantResult& row) { return printable(scenario_of(comparison, row)); });
  const std::size_t keys = comparison.rows.empty() ? 0 : comparison.rows.front().settings.size();
  for (std::size_t key = 0; key < keys; ++key)
    list.add({short_key(comparison.rows.front().settings[key].key), Align::right},
             [key](const VariantResult& row) { return printable(row.settings[key].value); });
  const bool varies_loss =
      keys > 0 && std::ranges::any_of(comparison.rows.front().settings, [&](const Setting& each) {
        return is_loss_key(each.key, comparison.rows.front().result.scenario);
      });
  for (const LossName& unit : loss.units)
    list.add({std::string(unit.header), Align::right, varies_loss ? 0 : 1},
             [&](const VariantResult& row) { return loss_cell(losses_without_cuts(row.result), unit); });
  if (has_versions(comparison)) list.add_versions(!choice.rows.empty());
  for (const checks::MetricSpec* spec : metrics_in(comparison))
    if (!is_blank(*spec, comparison))
      list.add(
          {heading_of_metric(*spec), Align::right,
           !has_versions(comparison) && spec->name == checks::kDetection ? 0 : spec->rank},
          [spec](const VariantResult& row) { return metric_cell(*spec, row); }, spec->name);
  list.add_bytes_per_write();
  for (const BoundedMetric& metric : bounded_metrics(comparison)) list.show_bounded(metric);
  for (const std::string& metric : deciding_metrics(comparison)) list.show_deciding(metric);
  if (has_failing_runs(comparison))
    list.add({"passing runs", Align::right}, [](const VariantResult& row) {
      const std::uint32_t runs = row.result.outcome.runs;
      return fmt::format("{}/{}", runs - failing_runs(row.result).size(), runs);
    });
  if (!choice.rows.empty())
    list.add({"bounds", Align::left}, [&](const VariantResult& row) {
      const RowChoice& chosen = choice.rows[list.index_of(row)];
      return fmt::format("{}{}", to_string(chosen.fit), chosen.is_cheapest ? ", cheapest" : "");
    });
  if (has_builds(comparison)) list.add_ratio();
  const bool is_grid = is_grid_of_losses(comparison);
  if (is_grid)
    list.add({"at equal loss", Align::left},
             [](const VariantResult& row) { return remark(row.at_equal_loss); });
  list.add({is_grid ? "overall" : "", Align::left},
           [](const VariantResult& row) { return remark(row.relative); });
  return std::move(list).take();
}

}  // namespace hearsay::report
