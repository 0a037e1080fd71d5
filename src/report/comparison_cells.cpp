#include "report/comparison_cells.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "base/rounded.hpp"
#include "base/shown.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "checks/kinds.hpp"
#include "report/result_tables.hpp"
#include "verdict/doubt.hpp"
#include "verdict/rates.hpp"

namespace hearsay::report {

std::optional<metrics::Tally> tally_of(const checks::Figure& figure, const Row& row) {
  const std::optional<metrics::Programs>& programs = row.result.outcome.programs;
  return programs ? programs->tally_of(figure.name) : std::nullopt;
}

std::vector<const checks::Figure*> figures_in(const Comparison& comparison) {
  std::vector<const checks::Figure*> all = checks::figures();
  std::erase_if(all, [&](const checks::Figure* figure) {
    const auto has_it = [figure](const Row& row) { return tally_of(*figure, row).has_value(); };
    return figure->label.empty() || std::ranges::none_of(comparison.rows, has_it);
  });
  return all;
}

std::string legend_of_servers() {
  return "For servers, 10 % of a time or a count matter, and a gain also justifies more\n"
         "traffic. Their messages are not compared, since runs differ in length.\n";
}

std::string note_on_lag(const Comparison& comparison) {
  std::vector<std::size_t> rows;
  Duration most = 0;
  for (std::size_t i = 0; i < comparison.rows.size(); ++i)
    if (const metrics::Outcome& outcome = comparison.rows[i].result.outcome; verdict::has_lagged(outcome)) {
      rows.push_back(i + 1);
      most = std::max(most, outcome.lag.value().max);
    }
  if (rows.empty()) return "";
  return fmt::format(
      "The machine lagged by up to {} in {} {}. The latencies there may be those of the machine. Use an idle "
      "machine, or virtual time.",
      rounded_duration(most), rows.size() == 1 ? "row" : "the rows", fmt::join(rows, ", "));
}

bool has_versions(const Comparison& comparison) {
  return figures_in(comparison).empty() || std::ranges::any_of(comparison.rows, [](const Row& row) {
           return row.result.scenario.publish.versions > 0;
         });
}

const regression::Change* commits_of(const Row& row) {
  const bool is_compared = row.standing && !row.standing->changes.empty() &&
                           row.standing->changes.front().subject == "commit_rate" &&
                           row.standing->changes.front().has_values();
  return is_compared ? &row.standing->changes.front() : nullptr;
}

std::string_view to_string(Standing::Is is) {
  switch (is) {
    case Standing::Is::better:
      return "better";
    case Standing::Is::worse:
      return "worse";
    case Standing::Is::alike:
      break;
  }
  return "undecided";
}

// Source: R. G. Newcombe, "Interval estimation for the difference between independent proportions",
// Statistics in Medicine 17 (1998), 873-890. The distances from each rate to its limits are squared and
// added.
verdict::Interval difference_limits(const Comparison& comparison, const Row& row) {
  const regression::Change& commits = row.standing->changes.front();
  if (commits.evidence.interval) return *commits.evidence.interval;
  const auto reference = std::ranges::find_if(comparison.rows, &Row::reference);
  if (reference == comparison.rows.end()) return {-1, 1};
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

std::string scenario_of(const Comparison& comparison, const Row& row) {
  const bool has_namesake = std::ranges::any_of(comparison.rows, [&](const Row& other) {
    return other.result.scenario.name == row.result.scenario.name &&
           other.result.scenario.file != row.result.scenario.file;
  });
  return has_namesake ? row.result.scenario.file : row.result.scenario.name;
}

LossLegend loss_legend(const Comparison& comparison) {
  std::vector<const scenario::Scenario*> scenarios;
  std::vector<std::string> keys;
  metrics::Losses total;
  for (const Row& row : comparison.rows) {
    scenarios.push_back(&row.result.scenario);
    metrics::add(total, losses_without_cuts(row.result));
  }
  if (!comparison.rows.empty())
    for (const Setting& setting : comparison.rows.front().settings) keys.push_back(setting.key);
  LossLegend legend = loss_legend(scenarios, keys, total);
  const auto place = [&](const Row& row) {
    const bool has_scenario = comparison.by_scenario || row.settings.empty();
    return printable(name_of_row(has_scenario ? scenario_of(comparison, row) : "", row.settings));
  };
  for (const Row& row : comparison.rows)
    if (const std::uint64_t lost = count_lost_to_down_nodes(row.result.outcome); lost > 0) {
      legend.notes.push_back(
          fmt::format("Nodes that are down count in the rate. With {}, {} missed only such nodes.",
                      place(row), shown_count(lost, "version")));
      break;
    }
  for (const Row& row : comparison.rows)
    if (const std::string lacks = lacks_of_restarted_nodes(row.result.outcome); !lacks.empty()) {
      legend.notes.push_back(fmt::format("With {}, {}.", place(row), lacks));
      break;
    }
  return legend;
}

std::uint64_t count_failing_runs(const Result& result) {
  std::set<std::size_t> failing;
  for (std::size_t i = 0; i < result.scenario.expectations.size(); ++i) {
    if (result.scenario.expectations[i].severity == scenario::Severity::warn) continue;
    const auto held =
        verdict::runs_that_hold(result.scenario, i, result.outcome, verdict::Verdict::inconclusive);
    for (std::size_t run = 0; held && run < held->size(); ++run)
      if ((*held)[run] == 0) failing.insert(run);
  }
  return failing.size();
}

bool has_failing_runs(const Comparison& comparison) {
  return std::ranges::any_of(comparison.rows,
                             [](const Row& row) { return count_failing_runs(row.result) > 0; });
}

bool is_grid_of_losses(const Comparison& comparison) {
  return std::ranges::any_of(comparison.rows, [](const Row& row) { return row.at_equal_loss.has_value(); });
}

std::string name_of_row(std::string scenario, const std::vector<Setting>& settings) {
  for (const Setting& setting : settings)
    scenario += fmt::format("{}{}={}", scenario.empty() ? "" : " ", short_key(setting.key), setting.value);
  return scenario;
}

std::string legend(bool intervals) {
  return std::string(intervals ? "Each interval contains the true rate with 95 % confidence.\n" : "") +
         "Better, worse: compared with the first row or --reference. A difference counts\n"
         "if it is statistically significant and large enough: 0.1 points of commit rate\n"
         "or nodes reached, 10 % of latency, or 1 % more messages for no gain.\n";
}

}  // namespace hearsay::report
