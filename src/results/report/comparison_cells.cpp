#include "results/report/comparison_cells.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <set>

#include "base/rounded.hpp"
#include "base/shown.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "programs/checks/kinds.hpp"
#include "results/report/figures.hpp"
#include "results/report/result_tables.hpp"
#include "results/verdict/doubt.hpp"
#include "results/verdict/rates.hpp"

namespace hearsay::report {
namespace {

/// Shows one digit more than a rate of a thousand versions needs.
std::string outline(const verdict::Interval& interval) {
  return fmt::format("{:.4g}..{:.4g}%", 100 * interval.low, 100 * interval.high);
}

/// Never "-0.0".
std::string points(double difference) {
  return fmt::format("{:+.1f}", std::round(1'000 * difference) / 10 + 0.0);
}

std::string difference_cell(const Row& row) {
  if (row.reference) return "reference";
  if (commits_of(row) == nullptr) return "-";
  const regression::Change& commits = *commits_of(row);
  std::string text = points(commits.now - commits.before);
  if (commits.evidence.interval)
    text += fmt::format(" ({}..{})", points(commits.evidence.interval->low),
                        points(commits.evidence.interval->high));
  return text;
}

/// "worse: p50"
std::string remark(const std::optional<Standing>& standing) {
  if (!standing || standing->is == Standing::Is::alike) return "";
  const std::string& in = standing->in;
  if (std::ranges::count(standing->changes, regression::Reason::new_bug, &regression::Change::reason) > 0)
    return "worse: a new failure";
  const std::string_view what = in == "commit_rate" ? "commits"
                                : in == "coverage"  ? "nodes reached"
                                : in.starts_with("commit_latency.")
                                    ? std::string_view(in).substr(in.find('.') + 1)
                                : in == "messages.sent" ? "messages"
                                                        : std::string_view(in);
  return fmt::format("{}{}{}", to_string(standing->is), in.empty() ? "" : ": ", printable(what));
}

bool any_never_entered(const Comparison& comparison) {
  return std::ranges::any_of(comparison.rows, [](const Row& row) {
    return std::ranges::any_of(row.result.outcome.versions, &measure::VersionRecord::never_entered);
  });
}

std::string per_run(std::uint64_t count, const Row& row) {
  return rounded_number(static_cast<double>(count) / row.result.outcome.runs);
}

std::string heading_of_figure(const checks::Figure& figure) {
  const bool is_greatest =
      figure.unit == checks::Figure::Unit::count && figure.total == checks::Figure::Total::greatest;
  return fmt::format("{}{}", figure.is_traffic || figure.in_row.empty() ? figure.label : figure.plain,
                     is_greatest ? " (max)" : "");
}

std::string figure_cell(const checks::Figure& figure, const Row& row) {
  const std::optional<measure::Tally> tally = tally_of(figure, row);
  if (!tally) return "-";
  const std::int64_t value = checks::value_of(figure, *tally);
  if (figure.unit == checks::Figure::Unit::count)
    return figure.total == checks::Figure::Total::sum ? per_run(static_cast<std::uint64_t>(value), row)
                                                      : fmt::to_string(value);
  if (tally->greatest_censored > value) return "> " + rounded_duration(tally->greatest_censored);
  if (tally->count == 0) return "-";
  return value == kNever ? "never" : rounded_duration(value);
}

std::vector<std::string> cells_of_versions(const Row& row) {
  const measure::Summary summary = measure::summarize(row.result.outcome);
  const verdict::CommitRate rate(row.result.outcome);
  std::vector<std::string> all = {share_cell(rate.value()), rate.value() ? outline(rate.interval()) : "-",
                                  per_run(summary.never_entered, row), share_cell(row.theory)};
  for (const double share : {0.5, 0.9, 0.99}) all.push_back(latency_cell(summary, share));
  all.push_back(summary.latencies.empty() ? "-" : rounded_share(summary.coverage));
  all.push_back(rounded_number(summary.per_version));
  all.push_back(difference_cell(row));
  return all;
}

}  // namespace

std::optional<measure::Tally> tally_of(const checks::Figure& figure, const Row& row) {
  const std::optional<measure::Programs>& programs = row.result.outcome.programs;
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
    if (const measure::Outcome& outcome = comparison.rows[i].result.outcome; verdict::has_lagged(outcome)) {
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
  measure::Losses total;
  for (const Row& row : comparison.rows) {
    scenarios.push_back(&row.result.scenario);
    measure::add(total, losses_without_cuts(row.result));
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

std::vector<Table::Column> columns(const Comparison& comparison, const LossLegend& loss) {
  std::vector<Table::Column> all;
  if (comparison.by_scenario) all.push_back({"scenario", Align::left});
  if (!comparison.rows.empty())
    for (const Setting& setting : comparison.rows.front().settings)
      all.push_back({short_key(setting.key), Align::right});
  for (const LossName& unit : loss.units) all.push_back({std::string(unit.header), Align::right});
  // A narrow table keeps each column that has decided a row.
  const auto rank = [&](std::string_view subject, int usual) {
    const auto decides = [subject](const Row& row) { return row.standing && row.standing->in == subject; };
    return std::ranges::any_of(comparison.rows, decides) ? 0 : usual;
  };
  const bool has_figures = !figures_in(comparison).empty();
  if (has_versions(comparison))
    all.insert(all.end(), {{"commit rate", Align::right},
                           {"interval", Align::right, 7},
                           {"reached no node", Align::right, any_never_entered(comparison) ? 0 : 9},
                           {"theory", Align::right, 6},
                           {"p50", Align::right},
                           {"p90", Align::right, rank("commit_latency.p90", 8)},
                           {"p99", Align::right, rank("commit_latency.p99", 1)},
                           {"nodes reached", Align::right, rank("coverage", 8)},
                           {"msgs/version", Align::right, rank("messages.sent", has_figures ? 9 : 2)},
                           {"difference", Align::right, has_figures ? 7 : 5}});
  for (const checks::Figure* figure : figures_in(comparison))
    all.push_back({heading_of_figure(*figure), Align::right, rank(figure->name, figure->rank)});
  if (has_failing_runs(comparison)) all.push_back({"passing runs", Align::right});
  if (is_grid_of_losses(comparison)) all.push_back({"at equal loss", Align::left});
  all.push_back({is_grid_of_losses(comparison) ? "overall" : "", Align::left});
  return all;
}

std::vector<std::vector<std::string>> cells(const Comparison& comparison, const LossLegend& loss) {
  const std::vector<const checks::Figure*> figures = figures_in(comparison);
  const bool with_versions = has_versions(comparison);
  const bool with_runs = has_failing_runs(comparison);
  const bool with_peers = is_grid_of_losses(comparison);
  std::vector<std::vector<std::string>> lines;
  for (const Row& row : comparison.rows) {
    std::vector<std::string>& all = lines.emplace_back();
    if (comparison.by_scenario) all.push_back(printable(scenario_of(comparison, row)));
    for (const Setting& setting : row.settings) all.push_back(printable(setting.value));
    for (const LossName& unit : loss.units) all.push_back(loss_cell(losses_without_cuts(row.result), unit));
    if (with_versions) std::ranges::move(cells_of_versions(row), std::back_inserter(all));
    for (const checks::Figure* figure : figures) all.push_back(figure_cell(*figure, row));
    if (const std::uint32_t runs = row.result.outcome.runs; with_runs)
      all.push_back(fmt::format("{}/{}", runs - count_failing_runs(row.result), runs));
    if (with_peers) all.push_back(remark(row.at_equal_loss));
    all.push_back(remark(row.standing));
  }
  return lines;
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
