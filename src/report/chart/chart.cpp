#include "report/chart/chart.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <set>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "report/characters.hpp"
#include "report/chart/changes.hpp"
#include "report/chart/labels.hpp"
#include "report/chart/next_setting.hpp"
#include "report/chart/panels.hpp"
#include "report/compare/cells.hpp"
#include "report/compare/choice.hpp"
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

/// The key with the most values goes along the axis. Empty: rows differ by their files or builds alone.
std::string key_along(const ComparisonResult& comparison) {
  std::map<std::string, std::set<std::string>> values;
  for (const VariantResult& row : comparison.rows)
    for (const Setting& setting : row.settings)
      if (setting.key != kBuildKey) values[setting.key].insert(setting.value);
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
    if (setting.key == kBuildKey)
      name += fmt::format("{}the {} build", name.empty() ? "" : ", ", setting.value);
    else if (setting.key != key)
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
  return text + fmt::format("{}", fmt::join(loss.notes, " "));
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

/// The cheapest setting answers the question of the user, so it comes before the changes.
void add_headline(const Choice& choice, std::vector<ChartChange> changes, Chart& chart) {
  if (!choice.headline.empty())
    changes.insert(changes.begin(), {choice.headline, with_measured_losses(choice.of_headline + ' ', chart)});
  chart.headline = changes.front().headline;
  chart.below = changes.front().figures;
  if (changes.size() > 1 && changes[1].size > 0)
    chart.below += changes[1].figures.empty() ? changes[1].headline + ". " : changes[1].figures;
  if (choice.headline.empty() && !choice.sentences.empty())
    chart.below += with_measured_losses(choice.sentences.front() + ' ', chart);
}

/// Says in one line what the worst note is about.
std::string alert_of(const Conclusion& conclusion) {
  constexpr std::size_t kColumns = 100;
  const Note& worst = conclusion.notes.front();
  const std::string lead = fmt::format(
      "{}{} ",
      conclusion.verdict ? fmt::format("Verdict: {}. ", verdict::to_string(*conclusion.verdict)) : "",
      mark_of(worst.level));
  if ((conclusion.notes.size() == 1 || worst.parts.empty()) && width(lead + worst.sentence()) < kColumns)
    return lead + worst.sentence() + '.';
  const bool fails = worst.level == Note::Level::failure;
  const std::string verb = fails ? " fails" : " is inconclusive";
  const std::string rows = worst.parts.size() > 1 ? fmt::format(" in {} rows", worst.parts.size()) : "";
  const std::string row = worst.subject.empty() ? rows
                          : rows.empty()        ? " for " + worst.subject
                                                : rows + ", such as " + worst.subject;
  const std::string check = worst.metrics.empty() ? "A check" : quote(printable(worst.metrics.back()));
  const std::string more = ". See the printed notes.";
  const std::vector<std::string> texts = {check + verb + row, "A check" + verb + row, check + verb + rows};
  for (const std::string& what : texts)
    if (width(lead) + width(what) + width(more) <= kColumns) return fmt::format("{}{}{}", lead, what, more);
  return lead + "A check" + verb + more;
}

/// Returns "99% of versions commit" for `commit_rate >= 99%`, and any other condition as it is written.
std::string in_words(const LimitResult& limit) {
  const bool is_plain_rate =
      limit.goal && limit.goal->at_least && !limit.goal->excludes_bound && limit.goal->within == kNever - 1;
  return is_plain_rate ? fmt::format("{} of {} commit", format_share(limit.goal->bound),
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
  Choice choice = choice_of(comparison);
  if (has_builds(comparison)) choice.headline.clear();  // The builds are the question.
  chart.has_bounds = !choice.rows.empty();
  const bool has_rate = has_versions(comparison);

  const LossLegend loss = loss_legend(comparison);
  const LabelsByKey labels = labels_of(comparison, loss);
  std::vector<PlacedRow> placed;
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
    const std::string at = key.empty() ? "in " : "at ";
    const VariantResult* const old = has_builds(comparison) ? reference_for(comparison, row) : nullptr;
    placed.push_back(
        {i, line->second,
         old == nullptr ? axis.position(values[i]) : static_cast<double>(old - comparison.rows.data()),
         "with " + chart.lines[line->second].name, at + labels.at(key).place(values[i], all_losses.back()),
         at + labels.at(key).brief(values[i], all_losses.back())});
  }
  chart.axis = labels.at(key).axis();
  chart.ticks = axis.ticks(labels.at(key));
  for (const auto& [name, each] : labels) chart.measured_losses.merge(each.measured_losses());
  chart.footnote = with_measured_losses(footnote_of(loss, all_losses), chart);
  if (chart.lines.empty()) {
    chart.headline = "Nothing was measured";
    return chart;
  }
  if (chart.lines.size() == 1 && !has_builds(comparison)) chart.lines.front().name.clear();
  chart.scenario = program_of(comparison);

  for (PlacedRow& row : placed) {
    if (chart.lines.size() == 1) row.on_line.clear();
    if (chart.lines.size() > 1 && chart.ticks.size() == 1) row.on_axis.clear();
  }
  add_headline(choice, changes_in(comparison, metrics, placed), chart);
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
  if (!conclusion.notes.empty() && conclusion.notes.front().level <= Note::Level::inconclusive) {
    chart.alert = alert_of(conclusion);
    conclusion.verdict.reset();
    std::erase_if(conclusion.notes, [](const Note& note) { return note.topic != kTopicOfWait; });
  }
  const std::string brief = with_measured_losses(brief_of(conclusion), chart);
  chart.footnote += (brief.empty() || chart.footnote.empty() ? "" : " ") + brief;
}

}  // namespace hearsay::report
