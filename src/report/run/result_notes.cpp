// Collects the notes on one result: its failures, the reasons for an inconclusive verdict, its warnings, and
// what was not checked. All formats get their notes from here, so this is the place to add one.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>

#include "base/check.hpp"
#include "base/formatting.hpp"
#include "base/rounded.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/membership_views.hpp"
#include "regression/samples.hpp"
#include "report/report.hpp"
#include "report/run/result_tables.hpp"
#include "verdict/caveats.hpp"
#include "verdict/unchecked.hpp"

namespace hearsay::report {
namespace {

/// Returns the signatures of the findings that `metric` counts. They become part of a note's topic, so that
/// the notes of different bugs that violate the same expectation do not merge.
std::vector<std::string> signatures_of(const scenario::MetricSpec* metric, const metrics::Outcome& outcome) {
  std::set<std::string> all;
  if (metric != nullptr && outcome.programs)
    for (const metrics::Finding& each : outcome.programs->findings_of(metric->name))
      all.insert(checks::signature_of(each));
  return {all.begin(), all.end()};
}

Notes notes_of_expectations(const Result& result) {
  Notes all;
  std::map<std::pair<Level, std::string>, std::vector<std::string>> by_obstacle;
  for (std::size_t i = 0; i < result.evaluation.expectations.size(); ++i) {
    const verdict::ExpectationResult& evaluated = result.evaluation.expectations[i];
    const scenario::MetricSpec* const metric = metric_of(result, i);
    if (evaluated.verdict == verdict::Verdict::pass) continue;
    const bool fails = evaluated.verdict == verdict::Verdict::fail;
    const Level level = evaluated.severity == scenario::Severity::warn ? Level::warning
                        : fails                                        ? Level::failure
                                                                       : Level::inconclusive;
    if (!fails && !evaluated.obstacle.empty() && metric != nullptr && metric->counts_findings()) {
      by_obstacle[{level, evaluated.obstacle}].push_back(in_full(evaluated));
      continue;
    }
    std::vector<std::string> metrics =
        fails ? signatures_of(metric, result.outcome) : std::vector<std::string>();
    if (fails) metrics.push_back(regression::text_of(evaluated.that, evaluated.during));
    all.push_back({.level = level,
                   .text = fmt::format("{} {}: {}", in_full(evaluated),
                                       fails ? "does not hold" : "is undecided", evaluated.why),
                   .topic = in_full(evaluated) + (fails ? fmt::format("{}", fmt::join(metrics, "\n")) : "?"),
                   .priority = metric != nullptr ? metric->priority : 0,
                   .has_case = true,
                   .metrics = metrics});
  }
  for (const auto& [why, unchecked] : by_obstacle)
    all.push_back({.level = why.first,
                   .text = fmt::format("{} {} not checked: {}", fmt::join(unchecked, " and "),
                                       unchecked.size() == 1 ? "was" : "were", why.second),
                   .has_case = true});
  return all;
}

/// Adds the first warning of each kind, and each bound that no run has checked.
void add_notes_of_programs(const metrics::Outcome& outcome, Notes& all) {
  if (!outcome.programs) return;
  std::set<std::string> kinds;
  for (const metrics::Finding& warning : outcome.programs->findings_of(checks::kWarning)) {
    if (!kinds.insert(warning.kind.name).second) continue;
    const std::string seed =
        outcome.runs > 1 ? fmt::format("with seed {}: ", outcome.seed + warning.run) : "";
    all.push_back({.level = Level::warning,
                   .text = seed + warning.text,
                   .topic = warning.kind.name,
                   .metrics = {checks::signature_of(warning)}});
  }
  for (const auto& [bound, why] : outcome.programs->bounds)
    if (!why.empty()) all.push_back({Level::not_checked, fmt::format("no verdict on {}: {}", bound, why)});
}

/// Warns if a live node was declared dead before any fault began, or long after the last one ended. Such
/// false positives are expected only under faults.
void add_false_deaths_without_faults(const Result& result, Notes& all) {
  if (!result.outcome.programs || expectation_on(checks::kFalseDeaths, result.scenario) != nullptr) return;
  for (const metrics::Finding& death : result.outcome.programs->findings_of(checks::kFalseDeaths))
    if (std::ranges::all_of(result.scenario.faults, [&death](const scenario::Fault& fault) {
          return (fault.spread ? fault.spread->earliest : fault.window).at > death.at;
        }))
      return all.push_back(
          {Level::warning, fmt::format("false positives without any fault: {} (seed {}). The expectation "
                                       "\"false_deaths == 0\" makes that fail",
                                       death.text, result.scenario.seed + death.run)});
  if (const std::optional<metrics::MetricStats> late =
          result.outcome.programs->stats_of(checks::kLateFalseDeaths))
    all.push_back({.level = Level::warning,
                   .text = format_count(late->count, "false positive") +
                           " came more than a minute after the last fault had ended",
                   .topic = std::string(checks::kLateFalseDeaths)});
}

void add_clock_wait(const metrics::Outcome& outcome, Notes& all) {
  constexpr int kNotablePercent = 5;
  if (100 * outcome.waited() <= kNotablePercent * outcome.duration) return;
  all.push_back({.level = Level::warning,
                 .text = fmt::format("the clock waited {} for the busy machine, beside {} of scenario time. "
                                     "Latencies leave that wait out",
                                     rounded_duration(outcome.waited()), rounded_duration(outcome.duration)),
                 .topic = "clock wait",
                 .priority = -1});
}

void add_measured_bounds(const scenario::Scenario& scenario, Notes& all) {
  const auto is_on_rate = [](const scenario::Expectation& each) { return each.condition.is_rate(); };
  if (scenario.run.uses_measured_rate && std::ranges::any_of(scenario.expectations, is_on_rate))
    all.push_back(
        {Level::not_checked,
         R"(with run.bounds = "measured", the bounds apply to these runs only. Other seeds may give )"
         "another verdict"});
}

}  // namespace

Notes notes_of(const Result& result) {
  Notes all = notes_of_expectations(result);
  const verdict::ScenarioResult& evaluation = result.evaluation;
  for (std::size_t i = 0; i < evaluation.reasons.size(); ++i)
    all.push_back({.level = Level::inconclusive,
                   .text = evaluation.reasons[i],
                   .topic = evaluation.missed_faults.contains(i)
                                ? topic_of_missed(evaluation.missed_faults.at(i))
                                : ""});
  for (const std::string& bug : result.evaluation.bugs) all.push_back({Level::failure, bug_report(bug)});
  add_notes_of_programs(result.outcome, all);
  if (scenario::generates_own_writes(result.scenario) && !result.scenario.faults.empty())
    all.push_back(
        {.level = Level::not_checked,
         .text = "not tested without a client: whether nodes take and spread new writes after the faults",
         .priority = -1});
  add_false_deaths_without_faults(result, all);
  add_clock_wait(result.outcome, all);
  add_measured_bounds(result.scenario, all);
  for (const std::string& caveat : verdict::caveats_of_nodes(result.scenario))
    all.push_back({Level::warning, caveat});
  if (std::string text = verdict::unchecked(result.scenario).text(); !text.empty())
    all.push_back({.level = Level::warning, .text = std::move(text), .topic = kTopicOfModel});
  return all;
}

}  // namespace hearsay::report
