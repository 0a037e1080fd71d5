#include "report/compare/cells.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "base/formatting.hpp"
#include "base/rounded.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "report/run/result_tables.hpp"
#include "verdict/rates.hpp"
#include "verdict/uncertainty.hpp"

namespace hearsay::report {

std::string_view build_in(const std::vector<Setting>& settings) {
  return !settings.empty() && settings.front().key == kBuildKey ? std::string_view(settings.front().value)
                                                                : "";
}

bool has_builds(const ComparisonResult& comparison) {
  return !comparison.rows.empty() && !build_in(comparison.rows.front().settings).empty();
}

const VariantResult* reference_for(const ComparisonResult& comparison, const VariantResult& row) {
  const auto found = std::ranges::find_if(comparison.rows, [&row](const VariantResult& other) {
    return other.reference &&
           (build_in(row.settings).empty() ||
            (other.result.scenario.file == row.result.scenario.file &&
             std::equal(row.settings.begin() + 1, row.settings.end(), other.settings.begin() + 1)));
  });
  return found == comparison.rows.end() ? nullptr : &*found;
}

std::optional<metrics::MetricStats> stats_of(const checks::MetricSpec& metric, const VariantResult& row) {
  const std::optional<metrics::ProgramResult>& programs = row.result.outcome.programs;
  return programs ? programs->stats_of(metric.name) : std::nullopt;
}

std::vector<const checks::MetricSpec*> metrics_in(const ComparisonResult& comparison) {
  std::vector<const checks::MetricSpec*> all = checks::metric_specs();
  std::erase_if(all, [&](const checks::MetricSpec* metric) {
    const auto has_it = [metric](const VariantResult& row) { return stats_of(*metric, row).has_value(); };
    return metric->label.empty() || std::ranges::none_of(comparison.rows, has_it);
  });
  return all;
}

std::string per_run(std::uint64_t count, const VariantResult& row) {
  return rounded_number(static_cast<double>(count) / row.result.outcome.runs);
}

std::string interval_cell(const verdict::Interval& interval) {
  const std::string low = short_share(interval.low);
  return low.substr(0, low.find('%')) + ".." + short_share(interval.high);
}

std::string metric_cell(const checks::MetricSpec& metric, const VariantResult& row) {
  const std::optional<metrics::MetricStats> stats = stats_of(metric, row);
  if (!stats) return "-";
  const std::int64_t value = checks::value_of(metric, *stats);
  if (metric.unit == checks::MetricSpec::Unit::count)
    return metric.total == checks::MetricSpec::Total::sum ? per_run(static_cast<std::uint64_t>(value), row)
                                                          : fmt::to_string(value);
  if (stats->max_censored > value) return "> " + rounded_duration(stats->max_censored);
  if (stats->count == 0) return "-";
  return value == kNever ? "never" : rounded_duration(value);
}

bool is_blank(const checks::MetricSpec& metric, const ComparisonResult& comparison) {
  return std::ranges::all_of(comparison.rows, [&metric](const VariantResult& row) {
    const std::optional<metrics::MetricStats> stats = stats_of(metric, row);
    return !stats || (stats->max == 0 && stats->max_censored == 0);
  });
}

std::optional<double> share_acknowledged(const VariantResult& row) {
  const std::uint64_t writes = row.result.scenario.publish.versions * row.result.outcome.runs;
  const metrics::Outcome& outcome = row.result.outcome;
  if (!outcome.programs || outcome.programs->cut_short || writes == 0) return {};
  return static_cast<double>(outcome.versions.size() + unchecked_writes(outcome)) /
         static_cast<double>(writes);
}

bool differ_in_writes(const ComparisonResult& comparison) {
  constexpr double kClearly = 0.1;
  std::set<double> shares;
  for (const VariantResult& row : comparison.rows)
    if (const std::optional<double> share = share_acknowledged(row)) shares.insert(*share);
  return !shares.empty() && *shares.rbegin() - *shares.begin() >= kClearly;
}

std::string ratio_in_words(double ratio) {
  return ratio < 10 ? fmt::format("{:.1f}×", ratio) : rounded_number(std::round(ratio)) + "×";
}

std::string legend_of_servers() {
  return "For servers, 10 % of a time or a count matter. Their messages are not compared,\n"
         "since runs differ in length.\n";
}

std::string note_on_lag(const ComparisonResult& comparison) {
  std::vector<std::size_t> rows;
  Duration max = 0;
  for (std::size_t i = 0; i < comparison.rows.size(); ++i)
    if (const metrics::Outcome& outcome = comparison.rows[i].result.outcome; verdict::has_lagged(outcome)) {
      rows.push_back(i + 1);
      max = std::max(max, outcome.lag.value().max);
    }
  if (rows.empty()) return "";
  return fmt::format(
      "The machine lagged by up to {} in {} {}. The latencies there may be those of the machine. Use an idle "
      "machine, or virtual time.",
      rounded_duration(max), rows.size() == 1 ? "row" : "the rows", fmt::join(rows, ", "));
}

bool has_versions(const ComparisonResult& comparison) {
  return metrics_in(comparison).empty() || std::ranges::any_of(comparison.rows, [](const VariantResult& row) {
           return row.result.scenario.publish.versions > 0;
         });
}

const regression::Change* commits_of(const VariantResult& row) {
  const bool is_compared = row.relative && !row.relative->changes.empty() &&
                           row.relative->changes.front().name == "commit_rate" &&
                           row.relative->changes.front().has_values();
  return is_compared ? &row.relative->changes.front() : nullptr;
}

bool RelativeResult::looks_worse() const {
  return is == Status::alike && std::ranges::any_of(changes, [](const regression::Change& each) {
           return each.status != regression::Status::tolerated && each.wants_more_runs();
         });
}

std::string_view to_string(RelativeResult::Status is) {
  switch (is) {
    case RelativeResult::Status::better:
      return "better";
    case RelativeResult::Status::worse:
      return "worse";
    case RelativeResult::Status::alike:
      break;
  }
  return "undecided";
}

// If comparing the rows gave no interval, this uses Newcombe's method, which adds in quadrature the distances
// from each rate to its confidence limits. Source: R. G. Newcombe, "Interval estimation for the difference
// between independent proportions", Statistics in Medicine 17 (1998), 873-890.
verdict::Interval difference_limits(const ComparisonResult& comparison, const VariantResult& row) {
  const regression::Change& commits = row.relative->changes.front();
  if (commits.statistics.interval) return *commits.statistics.interval;
  const VariantResult* const reference = reference_for(comparison, row);
  if (reference == nullptr) return {-1, 1};
  const verdict::Interval before = verdict::CommitRate(reference->result.outcome).interval();
  const verdict::Interval now = verdict::CommitRate(row.result.outcome).interval();
  const double difference = commits.now - commits.before;
  return {difference - std::hypot(commits.now - now.low, before.high - commits.before),
          difference + std::hypot(now.high - commits.now, commits.before - before.low)};
}

std::string named(const std::string& key, const std::string& value) {
  return key == "fault.loss.probability" ? "a loss of " + value : printable(key) + " = " + value;
}

std::optional<double> number_of(const std::string& value) {
  if (const auto span = parse_duration(value)) return static_cast<double>(*span);
  if (value.ends_with('%')) return parse_share(value);
  char* end = nullptr;
  const double number = std::strtod(value.c_str(), &end);
  return value.empty() || *end != '\0' ? std::nullopt : std::optional(number);
}

std::string short_key(const std::string& key) {
  constexpr std::string_view kFault = "fault.";
  constexpr std::string_view kProbability = ".probability";
  constexpr std::string_view kValue = "nodes.values.";
  if (key.starts_with(kValue)) return printable(key.substr(kValue.size()));
  std::string name = key.starts_with(kFault) ? key.substr(kFault.size()) : key;
  if (name.ends_with(kProbability)) name.resize(name.size() - kProbability.size());
  return printable(name);
}

std::string scenario_of(const ComparisonResult& comparison, const VariantResult& row) {
  const bool has_namesake = std::ranges::any_of(comparison.rows, [&](const VariantResult& other) {
    return other.result.scenario.name == row.result.scenario.name &&
           other.result.scenario.file != row.result.scenario.file;
  });
  return has_namesake ? row.result.scenario.file : row.result.scenario.name;
}

LossLegend loss_legend(const ComparisonResult& comparison) {
  std::vector<const scenario::Scenario*> scenarios;
  std::vector<std::string> keys;
  metrics::Losses total;
  for (const VariantResult& row : comparison.rows) {
    scenarios.push_back(&row.result.scenario);
    metrics::add(total, losses_without_cuts(row.result));
  }
  if (!comparison.rows.empty())
    for (const Setting& setting : comparison.rows.front().settings) keys.push_back(setting.key);
  LossLegend legend = loss_legend(scenarios, keys, total);
  const auto place = [&](const VariantResult& row) {
    const bool has_scenario = comparison.by_scenario || row.settings.empty();
    return printable(name_of_row(has_scenario ? scenario_of(comparison, row) : "", row.settings));
  };
  for (const VariantResult& row : comparison.rows)
    if (const std::uint64_t lost = count_lost_to_down_nodes(row.result.outcome); lost > 0) {
      legend.notes.push_back(
          fmt::format("Nodes that are down count in the rate. With {}, {} missed only such nodes.",
                      place(row), format_count(lost, row.result.outcome.programs ? "write" : "version")));
      break;
    }
  for (const VariantResult& row : comparison.rows)
    if (const std::string missing_text = describe_missing_after_restart(row.result.outcome);
        !missing_text.empty()) {
      legend.notes.push_back(fmt::format("With {}, {}.", place(row), missing_text));
      break;
    }
  return legend;
}

std::set<std::size_t> failing_runs(const Result& result) {
  std::set<std::size_t> failing;
  for (std::size_t i = 0; i < result.scenario.expectations.size(); ++i) {
    if (result.scenario.expectations[i].severity == scenario::Severity::warn) continue;
    const auto held =
        verdict::runs_that_hold(result.scenario, i, result.outcome, verdict::Verdict::inconclusive);
    for (std::size_t run = 0; held && run < held->size(); ++run)
      if ((*held)[run] == 0) failing.insert(run);
  }
  return failing;
}

bool has_failing_runs(const ComparisonResult& comparison) {
  return std::ranges::any_of(comparison.rows,
                             [](const VariantResult& row) { return !failing_runs(row.result).empty(); });
}

bool is_grid_of_losses(const ComparisonResult& comparison) {
  return std::ranges::any_of(comparison.rows,
                             [](const VariantResult& row) { return row.at_equal_loss.has_value(); });
}

std::string name_of_row(std::string scenario, const std::vector<Setting>& settings) {
  for (const Setting& setting : settings)
    scenario += fmt::format("{}{}={}", scenario.empty() ? "" : " ", short_key(setting.key), setting.value);
  return scenario;
}

std::string legend(bool intervals) {
  return std::string(intervals ? "Each interval contains the true rate with 95 % confidence.\n" : "") +
         "Better, worse: compared with the reference or the old build. A difference counts\n"
         "if it is statistically significant and large enough: 0.1 points of commit rate\n"
         "or nodes reached, 10 % of latency, or 1 % more messages.\n";
}

}  // namespace hearsay::report
