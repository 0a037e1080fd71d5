#include "report/chart/changes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <ranges>
#include <utility>

#include "base/formatting.hpp"
#include "base/rounded.hpp"
#include "base/text.hpp"
#include "report/check/check.hpp"
#include "report/compare/cells.hpp"
#include "verdict/rates.hpp"

namespace hearsay::report {
namespace {

using Role = PlottedMetric::Role;

/// Two rows of one line, or of one place on the axis.
struct Pair {
  const PlacedRow* high;
  const PlacedRow* low;
  double max;
  double min;

  bool is_on_one_line() const { return high->line == low->line; }
};

/// Puts all metrics on one scale. Five points of the commit rate weigh as much as 1.65 times the median
/// latency, 2.7 times another metric, or 7 times an extreme value. A change below half a point or a tenth
/// weighs nothing. An infinite value only restates a lost write, so it weighs little. A few failing runs may
/// be chance, but all of them outweigh the rest.
double difference_of(const Pair& pair, const PlottedMetric& metric) {
  constexpr double kOfRate = 20;
  constexpr double kMinPoints = 0.005;
  constexpr double kMinRatio = 1.1;
  if (pair.max == pair.min) return 0;
  if (metric.role == Role::passes) return kOfRate / 2 * std::pow(pair.max - pair.min, 2);
  if (metric.role == Role::rate || metric.role == Role::acknowledged)
    return pair.max - pair.min < kMinPoints ? 0 : kOfRate * (pair.max - pair.min);
  const double least = metric.panel.unit == Chart::Panel::Unit::time    ? kMillisecond
                       : metric.panel.unit == Chart::Panel::Unit::count ? 1
                                                                        : kMinPoints;
  const double ratio = std::isinf(pair.max) ? kMinRatio : (pair.max + least) / (pair.min + least);
  if (ratio < kMinRatio) return 0;
  return (metric.role == Role::median ? 2 : metric.role == Role::extreme ? 0.5 : 1) * std::log(ratio);
}

std::optional<Pair> widest_pair(const PlottedMetric& metric, const std::vector<PlacedRow>& rows,
                                bool only_lines) {
  std::map<std::pair<bool, double>, Pair> pairs;  // One for each line, and one for each place.
  for (const PlacedRow& row : rows) {
    const std::optional<Chart::Value>& value = metric.values[row.row];
    if (!value) continue;
    for (const auto& key : {std::pair(false, row.place), {true, static_cast<double>(row.line)}}) {
      if (only_lines && key.first) continue;
      Pair& pair = pairs.try_emplace(key, Pair{&row, &row, value->value, value->value}).first->second;
      if (value->value > pair.max) pair = {&row, pair.low, value->value, pair.min};
      if (value->value < pair.min) pair = {pair.high, &row, pair.max, value->value};
    }
  }
  std::optional<Pair> widest;
  for (const auto& [key, pair] : pairs)
    if (difference_of(pair, metric) > (widest ? difference_of(*widest, metric) : 0)) widest = pair;
  return widest;
}

ChartChange in_words(const Pair& pair, const PlottedMetric& metric, const std::string& counted) {
  const std::string& high = pair.is_on_one_line() ? pair.high->on_axis : pair.high->on_line;
  const std::string& low = pair.is_on_one_line() ? pair.low->briefly : pair.low->on_line;
  const std::string& both = pair.is_on_one_line() ? pair.high->on_line : pair.high->on_axis;
  const auto at_both = [&both](const std::string& text) {
    return capitalized(both.empty() ? text : both + ", " + text);
  };
  const double size = difference_of(pair, metric);
  if (metric.role == Role::rate)
    return {at_both(fmt::format("{} of {} {}; {} do {}", rounded_share(pair.max), counted, high,
                                rounded_share(pair.min), low)),
            "", size};
  const auto shown = [&metric](double value) {
    return std::isinf(value)                                ? "infinite"
           : metric.panel.unit == Chart::Panel::Unit::time  ? rounded_duration(std::llround(value))
           : metric.panel.unit == Chart::Panel::Unit::share ? rounded_share(value)
                                                            : rounded_number(value);
  };
  const std::string figures = at_both(
      fmt::format("{} is {} {}, and {} {}", metric.noun, shown(pair.max), high, shown(pair.min), low));
  if (pair.min == 0 || std::isinf(pair.max) || metric.panel.unit == Chart::Panel::Unit::share)
    return {figures, "", size};
  return {at_both(fmt::format("{} is {} as high {} as {}", metric.noun, ratio_in_words(pair.max / pair.min),
                              high, low)),
          figures + ". ", size};
}

/// `counted` says what the commit rate counts. With `only_lines`, changes along the axis do not count.
std::vector<ChartChange> largest_changes(const std::vector<PlottedMetric>& metrics,
                                         const std::vector<PlacedRow>& rows, const std::string& counted,
                                         bool only_lines) {
  std::vector<ChartChange> all;
  for (const PlottedMetric& metric : metrics)
    if (const std::optional<Pair> pair = widest_pair(metric, rows, only_lines))
      all.push_back(in_words(*pair, metric, counted));
  std::ranges::stable_sort(all, std::greater(), &ChartChange::size);
  return all;
}

/// Returns "writes reach all nodes".
std::string counted_in(const Result& result) {
  return fmt::format("{} reach all nodes{}", result.outcome.programs ? "writes" : "versions",
                     result.scenario.cluster.commit == scenario::CommitRule::all ? "" : " that are up");
}

/// Returns the last row with a change that is worse and that `counts`, and that change.
template <typename Counts>
std::optional<std::pair<const PlacedRow*, const regression::Change*>> last_worse(
    const ComparisonResult& comparison, const std::vector<PlacedRow>& rows, Counts counts) {
  for (const PlacedRow& row : rows | std::views::reverse)
    if (const std::optional<RelativeResult>& relative = comparison.rows[row.row].relative)
      for (const regression::Change& change : relative->changes)
        if (change.is_worse() && counts(change)) return std::pair(&row, &change);
  return {};
}

std::string place_of(const PlacedRow& row) { return std::string(trimmed(row.on_line + ' ' + row.on_axis)); }

}  // namespace

std::vector<ChartChange> changes_in(const ComparisonResult& comparison,
                                    const std::vector<PlottedMetric>& metrics,
                                    const std::vector<PlacedRow>& rows) {
  const Result& first = comparison.rows[rows.front().row].result;
  std::vector<ChartChange> all = largest_changes(metrics, rows, counted_in(first), has_builds(comparison));
  if (const auto worse = last_worse(comparison, rows, [](const regression::Change& each) {
        return each.reason == regression::Reason::new_bug;
      }))
    all.insert(all.begin(), {fmt::format("Worse {}: a new failure", place_of(*worse->first)), ""});
  const auto build_of = [&](const PlacedRow& row) { return build_in(comparison.rows[row.row].settings); };
  if (has_builds(comparison) && std::ranges::all_of(rows, [&](const PlacedRow& row) {
        return build_of(row) == build_of(rows.front());
      }))
    return {{fmt::format("Only the {} build has a result", build_of(rows.front())), ""}};
  if (!all.empty()) return all;
  if (const auto worse = last_worse(comparison, rows, [](const regression::Change&) { return true; }))
    return {{fmt::format("Worse {}: {}", place_of(*worse->first), change_text(*worse->second)), ""}};
  if (comparison.rows.size() > 1 && rows.size() > 1)
    return {{has_builds(comparison) ? "The two builds hardly differ" : "The rows hardly differ", ""}};
  const std::optional<double> rate = verdict::CommitRate(first.outcome).value();
  return {{rate ? fmt::format("{} of {}", rounded_share(*rate), counted_in(first))
                : "No row was compared with the reference",
           ""}};
}

}  // namespace hearsay::report
