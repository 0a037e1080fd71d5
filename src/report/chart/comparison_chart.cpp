#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>
#include <set>

#include "base/formatting.hpp"
#include "base/rounded.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/membership_views.hpp"
#include "report/chart/chart.hpp"
#include "report/chart/row_names.hpp"
#include "report/compare/bounds.hpp"
#include "report/compare/cells.hpp"
#include "report/compare/choice.hpp"
#include "report/run/result_tables.hpp"
#include "verdict/rates.hpp"
#include "verdict/uncertainty.hpp"

namespace hearsay::report {
namespace {

/// The writes of one row, counted by outcome. A write that was planned, but that the runs did not record,
/// counts as unchecked.
struct WriteOutcomes {
  explicit WriteOutcomes(const Result& result)
      : summary(metrics::summarize(result.outcome)),
        late(summary.late.size()),
        lost(summary.lost - late),
        unacknowledged(result.outcome.programs ? result.outcome.programs->unanswered : 0),
        all(std::max(summary.committed + summary.lost + summary.open + unchecked_writes(result.outcome) +
                         unacknowledged,
                     result.outcome.programs ? result.scenario.publish.versions * result.outcome.runs : 0)),
        unchecked(all - summary.committed - summary.lost - unacknowledged) {}

  /// Whether the commit rate covers all writes, so that none is unchecked or unacknowledged.
  bool are_all_rated() const { return unchecked + unacknowledged == 0; }

  double share(std::uint64_t writes) const { return static_cast<double>(writes) / static_cast<double>(all); }

  metrics::Summary summary;
  std::uint64_t late;
  std::uint64_t lost;
  std::uint64_t unacknowledged;
  std::uint64_t all;
  std::uint64_t unchecked;
};

std::set<std::size_t> crashed_runs(const metrics::Outcome& outcome) {
  std::set<std::size_t> runs;
  if (outcome.programs)
    for (const metrics::Finding& crash : outcome.programs->findings_of(checks::kCrashes))
      runs.insert(crash.run);
  return runs;
}

/// Returns the longest time of each run that has measured the metric.
RunTimes times_of(const checks::MetricSpec& metric, const metrics::Outcome& outcome) {
  RunTimes times;
  if (!outcome.programs) return times;
  for (const metrics::StatsByMetric& run : outcome.programs->stats) {
    const auto found = run.find(metric.name);
    if (found == run.end()) continue;
    const metrics::MetricStats& stats = found->second;
    if (stats.max == kNever)
      ++times.never;
    else if (stats.max_censored > stats.max)
      times.lower_bounds.push_back(static_cast<double>(stats.max_censored));
    else if (stats.count > 0)
      times.measured.push_back(static_cast<double>(stats.max));
  }
  return times;
}

/// Returns a summary such as "3.1s to 7.9s in 3 of 4 runs; never in 1 of 4 runs".
std::string times_in_words(const RunTimes& times, std::uint32_t runs) {
  const auto words = [](double time) { return rounded_duration(static_cast<Duration>(time)); };
  std::vector<std::string> parts;
  const auto add = [&](const std::string& text, std::uint64_t count) {
    parts.push_back(count == runs ? text : fmt::format("{} in {} of {} runs", text, count, runs));
  };
  if (!times.measured.empty()) {
    const auto [min, max] = std::ranges::minmax(times.measured);
    add(words(min) == words(max) ? words(max) : words(min) + " to " + words(max), times.measured.size());
  }
  if (!times.lower_bounds.empty())
    add("over " + words(std::ranges::min(times.lower_bounds)), times.lower_bounds.size());
  if (times.never > 0) add("never", times.never);
  return fmt::format("{}", fmt::join(parts, "; "));
}

class ChartMaker {
 public:
  explicit ChartMaker(const ComparisonResult& comparison)
      : comparison_(comparison),
        rows_(comparison.rows),
        loss_(loss_legend(comparison)),
        names_(names_of_rows(comparison, loss_)),
        noun_(rows_.front().result.outcome.programs ? "write" : "version") {
    for (const VariantResult& row : rows_) fates_.emplace_back(row.result);
  }

  Chart make() && {
    chart_.title = title();
    chart_.subtitle = subtitle();
    add_runs();
    if (std::ranges::any_of(fates_, &WriteOutcomes::all)) {
      add_arrivals();
      add_fates();
    }
    add_cost();
    for (const std::string_view name :
         {checks::kAgreementTime, checks::kInvariantTime, checks::kDetection, checks::kFalseDeaths})
      add_metric(*checks::metric_named(name));
    if (chart_.panels.empty()) add_panel({"The rows"}, [](std::size_t, BarPanel::Bar&) {});
    for (std::size_t row = 0; row < rows_.size(); ++row)
      chart_.panels.front().bars[row].alert = names_[row].why;
    return std::move(chart_);
  }

 private:
  /// Adds a panel with one bar per row, and calls `fill(row, bar)` to set each bar's values.
  BarPanel& add_panel(BarPanel panel, const auto& fill) {
    for (std::size_t row = 0; row < rows_.size(); ++row)
      fill(row, panel.bars.emplace_back(BarPanel::Bar{names_[row].whole(), {}, "not measured"}));
    return chart_.panels.emplace_back(std::move(panel));
  }

  /// Returns the subject and what varies, such as "serf, 5 nodes: packet loss".
  std::string title() const {
    const Result& first = rows_.front().result;
    std::vector<std::string> subject;
    if (!comparison_.by_scenario) subject.push_back(printable(first.scenario.name));
    if (std::ranges::all_of(rows_,
                            [&](const auto& row) { return row.result.outcome.nodes == first.outcome.nodes; }))
      subject.push_back(format_count(first.outcome.nodes, "node"));
    std::vector<std::string> varied;
    if (comparison_.by_scenario) varied.emplace_back("scenarios");
    for (const Setting& each : rows_.front().settings)
      add_once(varied, each.key == kBuildKey ? "two builds"
                       : is_loss_key(each.key, first.scenario) && !loss_.units.empty()
                           ? std::string(loss_.units.back().header)
                           : short_key(each.key));
    return fmt::format("{}{}{}", fmt::join(subject, ", "), subject.empty() || varied.empty() ? "" : ": ",
                       fmt::join(varied, ", "));
  }

  /// Returns sentences that name the programs, the number of runs, and the faults that hit.
  std::string subtitle() const {
    const auto [min, max] = std::ranges::minmax(
        rows_ | std::views::transform([](const auto& row) { return row.result.outcome.runs; }));
    std::string text =
        fmt::format("{} {}{} for each row.",
                    sentence_on_programs(rows_ | std::views::transform(&VariantResult::program) |
                                         std::ranges::to<std::vector>()),
                    min == max ? "" : fmt::format("{} to ", min), format_count(max, "run"));
    constexpr std::size_t kMaxFaults = 6;
    std::vector<std::string> faults;
    for (const VariantResult& row : rows_)
      for (const metrics::FaultHits& fault : row.result.outcome.faults)
        if (fault.hit > 0)
          add_once(faults,
                   printable(fault.name.starts_with(fault.kind) ? fault.name
                                                                : fault.name + " (" + fault.kind + ')'));
    if (!faults.empty())
      text += fmt::format(
          " Faults: {}{}.", fmt::join(faults | std::views::take(kMaxFaults), ", "),
          faults.size() > kMaxFaults ? fmt::format(" and {} more", faults.size() - kMaxFaults) : "");
    return text + (comparison_.is_out_of_time   ? " The time ran out."
                   : comparison_.is_interrupted ? " The command was interrupted."
                                                : "");
  }

  /// Adds a dashed line for each bound that the user wrote in the row's scenario and that applies to the
  /// whole run. `value_of` maps the bound's condition to its position in the panel, or to nothing if it does
  /// not belong there.
  static void add_bounds(const VariantResult& row, std::vector<DashedLine>& lines, const auto& value_of) {
    for (const scenario::Expectation& each : row.result.scenario.expectations)
      if (const std::optional<double> value = value_of(each.condition);
          value && is_stated_bound(each) && each.during.empty())
        add_once(lines, {*value, printable(each.that)});
  }

  ArrivalPanel::Curve curve_of(std::size_t row) const {
    const WriteOutcomes& fates = fates_[row];
    ArrivalPanel::Curve curve = {names_[row].mark + names_[row].own, fates.summary.latencies, fates.all};
    curve.times.resize(fates.summary.committed);
    std::ranges::remove_copy(fates.summary.late, std::back_inserter(curve.times),
                             kNever);  // `kNever` marks a late write whose time is unknown.
    std::ranges::sort(curve.times);
    curve.in_time = fates.summary.committed;
    curve.facts = {rounded_share(fates.share(curve.in_time)) + " in time"};
    if (2 * curve.in_time >= fates.all)
      curve.facts.push_back("half by " + rounded_duration(curve.time_of(0.5)));
    if (fates.late > 0) curve.facts.push_back(rounded_share(fates.share(fates.late)) + " late");
    if (fates.unchecked > 0)
      curve.facts.push_back(rounded_share(fates.share(fates.unchecked)) + " unchecked");
    if (fates.unacknowledged > 0)
      curve.facts.push_back(rounded_share(fates.share(fates.unacknowledged)) + " not acknowledged");
    return curve;
  }

  void add_arrivals() {
    constexpr std::size_t kMaxCurves = 6;
    Duration precision = 0;
    for (std::size_t row = 0; row < rows_.size(); ++row) {
      if (fates_[row].all == 0) continue;
      const Result& result = rows_[row].result;
      auto panel = std::ranges::find_if(chart_.arrivals, [&](const ArrivalPanel& each) {
        return each.title == names_[row].group && each.curves.size() < kMaxCurves;
      });
      if (panel == chart_.arrivals.end()) panel = chart_.arrivals.insert(panel, {names_[row].group});
      panel->curves.push_back(curve_of(row));
      const Duration deadline = result.scenario.publish.deadline;
      add_once(panel->lines, {static_cast<double>(deadline), "deadline " + format_duration(deadline)});
      add_bounds(rows_[row], panel->lines, [](const scenario::Condition& condition) -> std::optional<double> {
        if (condition.metric == scenario::MetricId::commit_latency) return condition.bound;
        return condition.within;
      });
      if (result.outcome.programs) precision = std::max(precision, result.outcome.programs->precision);
      if (verdict::has_lagged(result.outcome))
        precision = std::max(precision, result.outcome.lag.value().max);
    }
    chart_.arrivals_caption = fmt::format("The share of all {}s that have reached all nodes.",
                                          noun_ == "write" ? "attempted write" : noun_);
    if (noun_ == "write" && std::ranges::any_of(fates_, &WriteOutcomes::late))
      chart_.arrivals_caption +=
          " Late ones are dotted. They may have needed the end of the faults, which comes after the last "
          "deadline.";
    if (precision > 0)
      chart_.arrivals_caption += fmt::format(" Times may be up to {} too long.", rounded_duration(precision));
  }

  std::string fates_in_words(std::size_t row) const {
    const WriteOutcomes& fates = fates_[row];
    const metrics::Outcome& outcome = rows_[row].result.outcome;
    if (fates.all == 0) return "no " + noun_ + " was checked";
    const std::uint64_t in_time = fates.summary.committed;
    std::string text =
        fmt::format("{} of {} in time: {}", in_time, fates.all, rounded_share(fates.share(in_time)));
    if (fates.are_all_rated())
      text += fmt::format(" ({})", interval_cell(verdict::CommitRate(outcome).interval()));
    for (const auto& [count, fate] : {std::pair(fates.late, "late"),
                                      {fates.lost, "lost"},
                                      {fates.unchecked, "not checked"},
                                      {fates.unacknowledged, "not acknowledged"}})
      if (count > 0) text += fmt::format("; {} {}", count, fate);
    if (const std::uint64_t count = count_lost_to_down_nodes(outcome); count > 0)
      text += fmt::format("; {} missed only nodes that were down", count);
    return text;
  }

  void add_runs() {
    const auto has_crashes = [](const VariantResult& row) {
      return !crashed_runs(row.result.outcome).empty();
    };
    if (!has_failing_runs(comparison_) && std::ranges::none_of(rows_, has_crashes)) return;
    add_panel({.title = "What became of the runs",
               .legend = {"no failure", "", "failed", "", "a node crashed or hung"},
               .max = 1},
              [this](std::size_t row, BarPanel::Bar& bar) {
                const Result& result = rows_[row].result;
                const std::set<std::size_t> crashed = crashed_runs(result.outcome);
                std::set<std::size_t> bad = failing_runs(result);
                bad.insert_range(crashed);
                const std::size_t runs = result.outcome.runs;
                const std::size_t failed = bad.size() - crashed.size();
                for (const std::size_t count : {runs - bad.size(), 0UZ, failed, 0UZ, crashed.size()})
                  bar.parts.push_back(static_cast<double>(count) / static_cast<double>(runs));
                bar.text = fmt::format("{} of {} without a failure", runs - bad.size(), runs);
                if (failed > 0) bar.text += fmt::format("; {} failed", failed);
                if (!crashed.empty()) bar.text += fmt::format("; {} with a crash or hang", crashed.size());
              });
  }

  void add_fates() {
    BarPanel& panel = add_panel(
        {"What became of the " + noun_ + 's',
         "Lost: some node lacked it when the run ended. In parentheses: the 95% confidence interval.",
         {"in time", "late", "lost", "not checked", "not acknowledged"},
         1},
        [this](std::size_t row, BarPanel::Bar& bar) {
          const WriteOutcomes& fates = fates_[row];
          bar.text = fates_in_words(row);
          if (fates.all == 0) return;
          for (const std::uint64_t writes :
               {fates.summary.committed, fates.late, fates.lost, fates.unchecked, fates.unacknowledged})
            bar.parts.push_back(fates.share(writes));
        });
    if (!std::ranges::all_of(fates_, &WriteOutcomes::are_all_rated)) return;
    for (const VariantResult& row : rows_)
      add_bounds(row, panel.lines, [](const scenario::Condition& condition) {
        return condition.metric == scenario::MetricId::commit_rate && !condition.within
                   ? std::optional(condition.bound)
                   : std::nullopt;
      });
  }

  void add_cost() {
    const Choice choice = choice_of(comparison_);
    BarPanel panel;
    for (std::size_t row = 0; row < rows_.size(); ++row) {
      BarPanel::Bar& bar = panel.bars.emplace_back(BarPanel::Bar{names_[row].whole(), {}, "not measured"});
      const std::optional<RowCost> cost = cost_of(rows_[row]);
      if (!cost) continue;
      const std::string title = fmt::format("Cost: {}", cost->unit);
      if (panel.title.empty()) panel.title = title;
      bar.text = rounded_number(cost->amount);
      if (title == panel.title) bar.parts = {cost->amount};
      if (title != panel.title) bar.text += fmt::format(" {}", cost->unit);
      if (!choice.rows.empty() && choice.rows[row].is_cheapest) bar.text += ", cheapest";
    }
    if (panel.title.ends_with(kBytesPerWrite))
      panel.caption = "All that nodes send until 5 s after the last delivery. ";
    if (std::ranges::any_of(choice.rows, &RowChoice::is_cheapest))
      panel.caption += "Only settings that meet the bounds can be the cheapest.";
    if (!panel.title.empty()) chart_.panels.push_back(std::move(panel));
  }

  /// Adds a panel for a check's metric, if any row has it. The panel shows a time for each run, or a count as
  /// the mean per run.
  void add_metric(const checks::MetricSpec& metric) {
    const bool is_time = metric.unit == checks::MetricSpec::Unit::time;
    BarPanel& panel =
        add_panel({capitalized(std::string(metric.plain)),
                   !is_time ? "The mean of a run."
                   : metric.name == checks::kDetection
                       ? "A dot for each run: its longest time after a death."
                       : "A dot for each run, from the end of the faults. A steady loss ends last."},
                  [&](std::size_t row, BarPanel::Bar& bar) {
                    const metrics::Outcome& outcome = rows_[row].result.outcome;
                    if (is_time) {
                      bar.times = times_of(metric, outcome);
                      if (!bar.times.empty()) bar.text = times_in_words(bar.times, outcome.runs);
                    } else if (const std::optional<metrics::MetricStats> stats = stats_of(metric, rows_[row]);
                               stats && stats->count > 0) {
                      bar.parts = {static_cast<double>(stats->sum) / outcome.runs};
                      bar.text = metric_cell(metric, rows_[row]);
                    }
                  });
    for (const VariantResult& row : rows_)
      add_bounds(row, panel.lines, [&](const scenario::Condition& condition) {
        return condition.spec == &metric ? std::optional(condition.bound) : std::nullopt;
      });
    if (std::ranges::none_of(panel.bars, &BarPanel::Bar::has_value)) chart_.panels.pop_back();
  }

  const ComparisonResult& comparison_;
  const std::vector<VariantResult>& rows_;
  LossLegend loss_;
  std::vector<RowName> names_;
  std::string noun_;
  std::vector<WriteOutcomes> fates_;
  Chart chart_;
};

}  // namespace

std::string sentence_on_programs(std::vector<std::string> names) {
  std::vector<std::string> distinct;
  for (std::string& name : names)
    add_once(distinct, name.empty() ? "the built-in nodes of Hearsay" : std::move(name));
  return fmt::format("{}: {}.", distinct.size() == 1 ? "Program" : "Programs", fmt::join(distinct, "; "));
}

Chart chart_of(const ComparisonResult& comparison) {
  Chart chart = comparison.rows.empty() ? Chart{"Nothing was measured", ""} : ChartMaker(comparison).make();
  for (const MissingResult& row : comparison.missing)
    chart.warnings.push_back(fmt::format("? {}: not measured", printable(row.name)));
  return chart;
}

}  // namespace hearsay::report
