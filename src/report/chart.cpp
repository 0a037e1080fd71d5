#include "report/chart.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <set>

#include "base/formatting.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "report/chart_labels.hpp"
#include "report/chart_panels.hpp"
#include "report/check.hpp"
#include "report/choice.hpp"
#include "report/comparison_cells.hpp"
#include "report/next_setting.hpp"
#include "report/notes_text.hpp"
#include "verdict/rates.hpp"

namespace hearsay::report {
namespace {

/// Places values on an axis: by number, or at equal distances if one of them is not a number.
class Axis {
 public:
  explicit Axis(const std::vector<std::string>& values) {
    for (const std::string& value : values)
      if (std::ranges::find(values_, value) == values_.end()) values_.push_back(value);
    numeric_ =
        std::ranges::all_of(values_, [](const std::string& value) { return number_of(value).has_value(); });
  }

  double position(const std::string& value) const {
    return numeric_ ? *number_of(value)
                    : static_cast<double>(std::ranges::find(values_, value) - values_.begin());
  }

  /// At most ten values, evenly chosen.
  std::vector<Chart::Tick> ticks(const AxisLabels& labels) const {
    constexpr std::size_t kMax = 10;
    std::vector<Chart::Tick> ticks;
    const std::size_t step = (values_.size() + kMax - 1) / kMax;
    for (std::size_t i = 0; i < values_.size(); i += step)
      ticks.push_back({position(values_[i]), labels.tick(values_[i])});
    return ticks;
  }

 private:
  std::vector<std::string> values_;
  bool numeric_ = true;
};

/// The key with the most values goes along the axis. Empty: rows differ by their files alone.
std::string key_along(const ComparisonResult& comparison) {
  std::map<std::string, std::set<std::string>> values;
  for (const VariantResult& row : comparison.rows)
    for (const Setting& setting : row.settings) values[setting.key].insert(setting.value);
  const auto max = std::ranges::max_element(values, {}, [](const auto& key) { return key.second.size(); });
  return max == values.end() ? "" : max->first;
}

std::string value_in(const ComparisonResult& comparison, const VariantResult& row, const std::string& key) {
  const auto found = std::ranges::find(row.settings, key, &Setting::key);
  return found == row.settings.end() ? scenario_of(comparison, row) : found->value;
}

using LabelsByKey = std::map<std::string, AxisLabels>;

/// Returns the labels of each key that varies, and of the empty key.
LabelsByKey labels_of(const ComparisonResult& comparison, const LossLegend& loss) {
  LabelsByKey all = {{"", AxisLabels("", {})}};
  for (const VariantResult& row : comparison.rows) {
    const auto sets_loss = [&](const Setting& each) { return is_loss_key(each.key, row.result.scenario); };
    const bool has_one_loss = std::ranges::count_if(row.settings, sets_loss) == 1;
    for (const Setting& each : row.settings)
      all.try_emplace(each.key, each.key, has_one_loss && sets_loss(each) ? loss : LossLegend())
          .first->second.add(each.value, losses_without_cuts(row.result));
  }
  return all;
}

/// The name of the row's line: the settings that differ from other rows at the same position on the axis.
/// With `labels`, a loss also shows what was measured.
std::string line_of(const ComparisonResult& comparison, const VariantResult& row, const std::string& key,
                    const LabelsByKey* labels = nullptr) {
  std::string name = comparison.by_scenario && !key.empty() ? scenario_of(comparison, row) : "";
  for (const Setting& setting : row.settings)
    if (setting.key != key)
      name += fmt::format("{}{} {}", name.empty() ? "" : ", ", short_key(setting.key),
                          labels == nullptr ? setting.value : labels->at(setting.key).tick(setting.value));
  return name;
}

/// Says how much all faults dropped, and which faults those are.
std::string footnote_of(const LossLegend& loss, const std::vector<metrics::Losses>& rows) {
  std::string text;
  for (const LossName& unit : loss.units)
    if (std::ranges::any_of(rows, [&](const auto& row) { return loss_rate(row, unit).has_value(); }))
      text += fmt::format("Faults dropped {} of the {}. ", loss_range(rows, unit), unit.plural);
  text += fmt::format("{}", fmt::join(loss.notes, " "));
  if (std::ranges::count(loss.units, metrics::LossUnit::requests, &LossName::unit) > 0)
    text += " To drop packets instead, give the fault protocol = \"ip\".";
  return text;
}

/// Notes name a row by its setting, and the axis by its measured loss. Adds that loss to each such setting.
std::string with_measured_losses(const std::string& text, const Chart& chart) {
  std::string all;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t word_end = std::min(text.find(' ', at), text.size());
    all.append(text, at, word_end - at);
    const std::size_t end = all.find_last_not_of(".,:;)") + 1;
    const std::string before = ' ' + all.substr(0, end);
    for (const auto& [setting, loss] : chart.measured_losses)
      if (before.ends_with(' ' + setting)) all.insert(end, fmt::format(" ({} measured)", loss));
    all.append(text, word_end, 1);
    at = word_end + 1;
  }
  return all;
}

/// "93% of versions reach all nodes at a loss of 0%; 42% do at 60%": the rates at both ends of the first
/// line. If the values are words, the best and the worst rate.
std::string ends_of(const std::vector<const VariantResult*>& rows, const std::string& key,
                    const std::vector<std::string>& values, const AxisLabels& labels) {
  std::vector<double> rates;
  rates.reserve(rows.size());
  for (const VariantResult* row : rows)
    rates.push_back(verdict::CommitRate(row->result.outcome).value().value_or(0));
  std::size_t one = 0;
  std::size_t other = rows.size() - 1;
  if (values.front().find_first_of("0123456789") != 0) {
    const auto [worst, best] = std::ranges::minmax_element(rates);
    one = static_cast<std::size_t>(best - rates.begin());
    other = static_cast<std::size_t>(worst - rates.begin());
  }
  const Result& first = rows.front()->result;
  std::string text = fmt::format(
      "{} of {} reach all nodes{}", rounded_share(rates[one]), first.outcome.programs ? "writes" : "versions",
      first.scenario.cluster.commit == scenario::CommitRule::all ? "" : " that are up");
  if (rows.size() == 1) return text;
  return text + fmt::format(" {0} {1}; {2} do {0} {3}", key.empty() ? "in" : "at",
                            labels.place(values[one], losses_without_cuts(rows[one]->result)),
                            rounded_share(rates[other]),
                            labels.brief(values[other], losses_without_cuts(rows[other]->result)));
}

Chart::Point::Mark mark_of_row(const Choice& choice, std::size_t row) {
  using Mark = Chart::Point::Mark;
  if (choice.rows.empty()) return Mark::plain;
  const BoundsFit fit = choice.rows[row].fit;
  return fit == BoundsFit::met ? Mark::plain : fit == BoundsFit::missed ? Mark::missed : Mark::undecided;
}

/// "loss-30, 50 nodes". Leaves out what differs between the rows.
std::string program_of(const ComparisonResult& comparison) {
  const Result& first = comparison.rows.front().result;
  std::string text = comparison.by_scenario ? "" : printable(first.scenario.name);
  if (std::ranges::all_of(comparison.rows, [&](const VariantResult& row) {
        return row.result.outcome.nodes == first.outcome.nodes;
      }))
    text += (text.empty() ? "" : ", ") + format_count(first.outcome.nodes, "node");
  return text;
}

/// The changes for which a row is worse than the reference.
std::vector<regression::Change> regressions_of(const VariantResult& row) {
  std::vector<regression::Change> all =
      row.relative ? row.relative->changes : std::vector<regression::Change>();
  std::erase_if(all, [](const regression::Change& each) { return !each.is_worse(); });
  std::ranges::stable_partition(
      all, [](const regression::Change& each) { return each.reason == regression::Reason::new_bug; });
  return all;
}

/// Makes the last row that is worse the headline, preferably one of the first line. Returns whether there is
/// one.
bool headline_worse_row(const ComparisonResult& comparison, const std::string& key, const LabelsByKey& labels,
                        Chart& chart) {
  const VariantResult* worse = nullptr;
  const auto is_first = [&](const VariantResult& row) {
    return line_of(comparison, row, key) == line_of(comparison, comparison.rows.front(), key);
  };
  for (const VariantResult& row : comparison.rows)
    if (!regressions_of(row).empty() && (worse == nullptr || is_first(row) || !is_first(*worse)))
      worse = &row;
  if (worse == nullptr) return false;
  std::vector<std::string> losses;
  for (const regression::Change& each : regressions_of(*worse))
    losses.push_back(each.reason == regression::Reason::new_bug ? "a new failure"
                     : each.reason == regression::Reason::new_expectation
                         ? change_text(each)
                         : fmt::format("{} from {} to {}", name(each), format_value(each, each.before),
                                       format_value(each, each.now)));
  const std::string value = value_in(comparison, *worse, key);
  chart.headline =
      fmt::format("Worse {} {}: {}", key.empty() ? "in" : "at",
                  labels.at(key).place(value, losses_without_cuts(worse->result)), losses.front());
  if (chart.lines.size() > 1)
    chart.below = "The headline is about " + line_of(comparison, *worse, key, &labels) + ". ";
  if (const auto rows = std::ranges::count_if(
          comparison.rows, [](const VariantResult& row) { return !regressions_of(row).empty(); });
      rows > 1)
    chart.below += fmt::format("In all, {} rows are worse. ", rows);
  losses.resize(std::min<std::size_t>(losses.size(), 5));
  if (losses.size() > 1)
    chart.below += fmt::format("Also: {}. ", fmt::join(losses.begin() + 1, losses.end(), "; "));
  return true;
}

/// Returns "99% of versions commit" for `commit_rate >= 99%`, and any other condition as it is written.
std::string in_words(const LimitResult& limit) {
  const bool is_plain_rate =
      limit.goal && limit.goal->at_least && !limit.goal->excludes_bound && limit.goal->within == kNever - 1;
  return is_plain_rate ? fmt::format("{:.10g}% of {} commit", 100 * limit.goal->bound,
                                     limit.of_programs ? "writes" : "versions")
                       : limit.until + " holds";
}

/// The headline if the condition holds everywhere or nowhere.
std::string without_breaking(const LimitResult& limit) {
  if (limit.interrupted) return "The search was interrupted";
  const std::vector<verdict::Stretch> all = stretches(limit.rows).all;
  if (all.empty()) return "Too close to tell";
  if (all.size() > 1) return "There is no single breaking point";
  const bool holds = all.front().verdict == verdict::Verdict::pass;
  return fmt::format("{} {} at every value that was {}", limit.until, holds ? "holds" : "fails",
                     stretches(limit.rows).unknown.empty() ? "tried" : "decided");
}

std::vector<Chart::Point> points_of(const std::vector<LimitRow>& rows, const Axis& axis) {
  std::vector<Chart::Point> points;
  for (const LimitRow& row : rows) {
    const auto [good, all] =
        row.watched > 0 ? std::pair(row.held, row.runs) : std::pair(row.committed, row.versions);
    if (all == 0) continue;
    const Chart::Value rate = {static_cast<double>(good) / static_cast<double>(all),
                               verdict::two_sided(good, all, 0.95)};
    points.push_back({axis.position(row.value), {rate}});
  }
  return points;
}

}  // namespace

Chart chart_of(const ComparisonResult& comparison) {
  Chart chart;
  const std::string key = key_along(comparison);
  std::vector<std::string> values;
  values.reserve(comparison.rows.size());
  for (const VariantResult& row : comparison.rows) values.push_back(value_in(comparison, row, key));
  const Axis axis(values);
  const std::vector<PlottedMetric> metrics = metrics_to_plot(comparison);
  for (const PlottedMetric& metric : metrics) chart.panels.push_back(metric.panel);
  const Choice choice = choice_of(comparison);
  chart.has_bounds = !choice.rows.empty();
  const bool has_rate = has_versions(comparison);

  const LossLegend loss = loss_legend(comparison);
  const LabelsByKey labels = labels_of(comparison, loss);
  std::vector<const VariantResult*> rows_of_first;
  std::vector<std::string> values_of_first;
  std::vector<metrics::Losses> all_losses;
  std::map<std::string, std::size_t> lines;
  for (std::size_t i = 0; i < comparison.rows.size(); ++i) {
    const VariantResult& row = comparison.rows[i];
    if (has_rate && !verdict::CommitRate(row.result.outcome).value()) continue;
    const auto [line, is_new] = lines.try_emplace(line_of(comparison, row, key), chart.lines.size());
    if (is_new) chart.lines.push_back({line_of(comparison, row, key, &labels)});
    Chart::Point point = {.x = axis.position(values[i]),
                          .mark = mark_of_row(choice, i),
                          .is_cheapest = chart.has_bounds && choice.rows[i].is_cheapest};
    for (const PlottedMetric& metric : metrics) point.values.push_back(metric.values[i]);
    chart.lines[line->second].points.push_back(std::move(point));
    all_losses.push_back(losses_without_cuts(row.result));
    if (line->second > 0) continue;
    rows_of_first.push_back(&row);
    values_of_first.push_back(values[i]);
  }
  chart.axis = labels.at(key).axis();
  chart.ticks = axis.ticks(labels.at(key));
  for (const auto& [name, each] : labels) chart.measured_losses.merge(each.measured_losses());
  chart.footnote = with_measured_losses(footnote_of(loss, all_losses), chart);
  if (chart.lines.empty()) {
    chart.headline = "Nothing was measured";
    return chart;
  }
  if (chart.lines.size() == 1) chart.lines.front().name.clear();
  chart.scenario = program_of(comparison);

  if (!choice.headline.empty()) {
    chart.headline = choice.headline;
    chart.below = with_measured_losses(choice.of_headline + ' ', chart);
  } else if (metrics_in(comparison).empty() || !headline_worse_row(comparison, key, labels, chart)) {
    chart.headline = has_rate ? ends_of(rows_of_first, key, values_of_first, labels.at(key))
                     : std::ranges::none_of(comparison.rows,
                                            [](const VariantResult& row) { return row.relative.has_value(); })
                         ? "No row was compared with the reference"
                         : "No row is significantly worse than the reference";
    if (has_rate && !chart.lines.front().name.empty())
      chart.below = "The headline is about " + chart.lines.front().name + ". ";
  }
  if (has_rate && choice.headline.empty()) chart.below += next_setting(comparison, key, labels.at(key));
  if (has_rate) chart.below += "Bars: 95 % confidence intervals of the true rate.";
  return chart;
}

Chart chart_of(const LimitResult& limit) {
  AxisLabels labels(limit.key, limit.varies_loss ? limit.loss : LossLegend());
  std::vector<std::string> values;
  std::vector<metrics::Losses> losses;
  for (const LimitRow& row : limit.rows) {
    values.push_back(row.value);
    losses.push_back(row.losses);
    labels.add(row.value, row.losses);
  }
  const Axis axis(values);
  Chart chart{.headline = {},
              .below = answer(limit) + " " + next_answer(limit),
              .axis = labels.axis(),
              .ticks = axis.ticks(labels),
              .footnote = footnote_of(limit.loss, losses),
              .measured_losses = labels.measured_losses()};
  chart.scenario = fmt::format("{}{}", printable(limit.scenario),
                               limit.key == "cluster.nodes" ? "" : ", " + format_count(limit.nodes, "node"));
  Chart::Panel& panel =
      chart.panels.emplace_back(Chart::Panel{"runs in which it holds", Chart::Panel::Unit::share});
  if (!limit.of_runs) {
    const std::string time = time_limit_of(limit);
    panel.title = fmt::format("{} that commit{}{}", limit.of_programs ? "writes" : "versions",
                              time.empty() ? "" : " ", time);
    if (limit.goal) panel.bounds = {{limit.goal->bound, limit.goal->at_least}};
  }
  chart.lines.push_back({"", points_of(limit.rows, axis)});
  if (limit.next) {
    chart.lines.front().name = fmt::format("fanout {}", limit.next->fanout - 1);
    chart.lines.push_back({fmt::format("fanout {}", limit.next->fanout), points_of(limit.next->rows, axis)});
  }
  const auto breaks = breaking(limit.rows);
  if (!breaks) {
    chart.headline = without_breaking(limit);
    return chart;
  }
  const bool up_to = limit.rows.front().verdict == verdict::Verdict::pass;
  chart.headline = fmt::format(
      "{} {} {}", in_words(limit), up_to ? "up to" : "from",
      labels.place(breaks->holds, std::ranges::find(limit.rows, breaks->holds, &LimitRow::value)->losses));
  if (!up_to) chart.headline += " on";
  chart.breaking = {axis.position(breaks->holds), axis.position(breaks->fails), labels.tick(breaks->holds)};
  return chart;
}

void add_conclusion(Conclusion conclusion, Chart& chart) {
  if (chart.has_bounds && !conclusion.verdict)
    std::erase_if(conclusion.notes, [](const Note& note) { return note.is_stated_bound; });
  const std::string brief = with_measured_losses(brief_of(conclusion), chart);
  if (!conclusion.notes.empty() && conclusion.notes.front().level <= Note::Level::inconclusive)
    chart.alert = brief;
  else
    chart.footnote += (brief.empty() || chart.footnote.empty() ? "" : " ") + brief;
}

}  // namespace hearsay::report
