#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "base/formatting.hpp"
#include "base/rounded.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "checks/beliefs.hpp"
#include "checks/finding_kinds.hpp"
#include "report/chart/chart.hpp"
#include "report/chart/row_names.hpp"
#include "report/compare/bounds.hpp"
#include "report/compare/cells.hpp"
#include "report/compare/choice.hpp"
#include "report/run/result_tables.hpp"
#include "verdict/doubt.hpp"
#include "verdict/rates.hpp"

namespace hearsay::report {
namespace {

/// What became of the acknowledged writes of a row.
struct Fates {
  explicit Fates(const metrics::Outcome& outcome)
      : summary(metrics::summarize(outcome)),
        late(summary.late.size()),
        lost(summary.lost - late),
        unchecked(unchecked_writes(outcome) + summary.open),
        all(summary.committed + summary.lost + unchecked) {}

  double share(std::uint64_t writes) const { return static_cast<double>(writes) / static_cast<double>(all); }

  metrics::Summary summary;
  std::uint64_t late;
  std::uint64_t lost;
  std::uint64_t unchecked;
  std::uint64_t all;
};

class ChartMaker {
 public:
  explicit ChartMaker(const ComparisonResult& comparison)
      : comparison_(comparison),
        rows_(comparison.rows),
        loss_(loss_legend(comparison)),
        names_(names_of_rows(comparison, loss_)),
        noun_(rows_.front().result.outcome.programs ? "write" : "version") {
    for (const VariantResult& row : rows_) fates_.emplace_back(row.result.outcome);
  }

  Chart make() && {
    chart_.title = title();
    chart_.subtitle = subtitle();
    if (std::ranges::any_of(fates_, [](const Fates& each) { return each.all > 0; })) {
      add_arrivals();
      add_fates();
    }
    add_cost();
    for (const std::string_view name :
         {checks::kAgreementTime, checks::kInvariantTime, checks::kDetection, checks::kFalseDeaths})
      add_metric(*checks::metric_named(name));
    for (const RowName& name : names_)
      if (!name.mark.empty()) chart_.marks.push_back(name.whole() + ": " + name.why);
    return std::move(chart_);
  }

 private:
  /// Returns "serf, 5 nodes: packet loss".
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

  /// Says what was run, and which faults have acted.
  std::string subtitle() const {
    const auto [min, max] = std::ranges::minmax(
        rows_ | std::views::transform([](const auto& row) { return row.result.outcome.runs; }));
    std::string text = fmt::format("{}{} for each row.", min == max ? "" : fmt::format("{} to ", min),
                                   format_count(max, "run"));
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

  /// Adds a line for each bound of the row to which `value_of` gives a value.
  static void add_bounds(const VariantResult& row, std::vector<DashedLine>& lines, const auto& value_of) {
    for (const scenario::Expectation& each : row.result.scenario.expectations)
      if (const std::optional<double> value = value_of(each.condition);
          value && is_stated_bound(each) && each.during.empty())
        add_once(lines, {*value, printable(each.that)});
  }

  ArrivalPanel::Curve curve_of(std::size_t row) const {
    const Fates& fates = fates_[row];
    ArrivalPanel::Curve curve = {names_[row].mark + names_[row].own, fates.summary.latencies, fates.all};
    curve.times.resize(fates.summary.committed);
    std::ranges::remove_copy(fates.summary.late, std::back_inserter(curve.times),
                             kNever);  // Some have no time.
    std::ranges::sort(curve.times);
    curve.in_time = fates.summary.committed;
    curve.facts = {rounded_share(fates.share(curve.in_time)) + " in time"};
    if (2 * curve.in_time >= fates.all)
      curve.facts.push_back("half by " + rounded_duration(curve.time_of(0.5)));
    if (fates.late > 0) curve.facts.push_back(rounded_share(fates.share(fates.late)) + " late");
    if (fates.unchecked > 0)
      curve.facts.push_back(rounded_share(fates.share(fates.unchecked)) + " unchecked");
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
    chart_.of_arrivals = fmt::format("The share of all {}s that have reached all nodes.",
                                     noun_ == "write" ? "acknowledged write" : noun_);
    if (noun_ == "write" && std::ranges::any_of(fates_, &Fates::late))
      chart_.of_arrivals +=
          " Late ones are dotted. They may have needed the end of the faults, which comes after the last "
          "deadline.";
    if (precision > 0)
      chart_.of_arrivals += fmt::format(" Times may be up to {} too long.", rounded_duration(precision));
  }

  std::string fates_in_words(std::size_t row) const {
    const Fates& fates = fates_[row];
    const metrics::Outcome& outcome = rows_[row].result.outcome;
    if (fates.all == 0) return "no " + noun_ + " was checked";
    const std::uint64_t in_time = fates.summary.committed;
    std::string text =
        fmt::format("{} of {} in time: {}", in_time, fates.all, rounded_share(fates.share(in_time)));
    if (fates.unchecked == 0)
      text += fmt::format(" ({})", interval_cell(verdict::CommitRate(outcome).interval()));
    for (const auto& [count, fate] :
         {std::pair(fates.late, "late"),
          {fates.lost, "lost"},
          {fates.unchecked, "not checked"},
          {outcome.programs ? outcome.programs->unanswered : 0, "more were not acknowledged"}})
      if (count > 0) text += fmt::format("; {} {}", count, fate);
    if (const std::uint64_t count = count_lost_to_down_nodes(outcome); count > 0)
      text += fmt::format("; {} missed only nodes that were down", count);
    return text;
  }

  void add_fates() {
    BarPanel& panel = chart_.panels.emplace_back(
        BarPanel{"What became of the " + noun_ + 's',
                 "Lost: some node lacked it when the run ended. In parentheses: the 95% confidence interval.",
                 {"in time", "late", "lost", "not checked"},
                 1});
    for (std::size_t row = 0; row < rows_.size(); ++row) {
      const Fates& fates = fates_[row];
      BarPanel::Bar& bar =
          panel.bars.emplace_back(BarPanel::Bar{names_[row].whole(), {}, fates_in_words(row)});
      if (fates.all > 0)
        for (const std::uint64_t writes : {fates.summary.committed, fates.late, fates.lost, fates.unchecked})
          bar.parts.push_back(fates.share(writes));
      add_bounds(rows_[row], panel.lines, [](const scenario::Condition& condition) {
        return condition.metric == scenario::MetricId::commit_rate && !condition.within
                   ? std::optional(condition.bound)
                   : std::nullopt;
      });
    }
    // A bound on the commit rate is not about the writes that were not checked.
    if (std::ranges::any_of(fates_, &Fates::unchecked)) panel.lines.clear();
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

  /// Adds the longest time of all runs, or the mean count of a run.
  void add_metric(const checks::MetricSpec& metric) {
    const bool is_time = metric.unit == checks::MetricSpec::Unit::time;
    BarPanel panel = {capitalized(std::string(metric.plain)),
                      !is_time ? "The mean of a run."
                      : metric.name == checks::kDetection
                          ? "After a death, in the slowest run."
                          : "From the end of the faults, in the slowest run. A steady loss ends last."};
    bool has_data = false;
    for (std::size_t row = 0; row < rows_.size(); ++row) {
      BarPanel::Bar& bar =
          panel.bars.emplace_back(BarPanel::Bar{names_[row].whole(), {}, metric_cell(metric, rows_[row])});
      const std::optional<metrics::MetricStats> stats = stats_of(metric, rows_[row]);
      if (!stats || stats->count + stats->censored == 0) {
        bar.text = "not measured";
        continue;
      }
      has_data = true;
      if (!is_time) bar.parts = {static_cast<double>(stats->sum) / rows_[row].result.outcome.runs};
      if (is_time && stats->max != kNever)
        bar.parts = {static_cast<double>(std::max(stats->max, stats->max_censored))};
      add_bounds(rows_[row], panel.lines, [&](const scenario::Condition& condition) {
        return condition.spec == &metric ? std::optional(condition.bound) : std::nullopt;
      });
    }
    if (has_data) chart_.panels.push_back(std::move(panel));
  }

  const ComparisonResult& comparison_;
  const std::vector<VariantResult>& rows_;
  LossLegend loss_;
  std::vector<RowName> names_;
  std::string noun_;
  std::vector<Fates> fates_;
  Chart chart_;
};

}  // namespace

Chart chart_of(const ComparisonResult& comparison) {
  Chart chart = comparison.rows.empty() ? Chart{"Nothing was measured", ""} : ChartMaker(comparison).make();
  for (const MissingResult& row : comparison.missing)
    chart.marks.push_back(fmt::format("? {}: not measured", printable(row.name)));
  return chart;
}

}  // namespace hearsay::report
