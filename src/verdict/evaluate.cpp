#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/formatting.hpp"
#include "base/rounded.hpp"
#include "base/units.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/gaps.hpp"
#include "checks/request_results.hpp"
#include "verdict/caveats.hpp"
#include "verdict/demand.hpp"
#include "verdict/during.hpp"
#include "verdict/evidence.hpp"
#include "verdict/per_run_bounds.hpp"
#include "verdict/regression_test.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::verdict {
namespace {

using metrics::Outcome;
using metrics::Summary;
using scenario::Expectation;
using scenario::Scenario;

void evaluate_rate(const Scenario& scenario, const Condition& condition, const Outcome& outcome,
                   double wrong_fail, ExpectationResult& evaluated) {
  RateEvidence demanded = demand(condition, outcome);
  demanded.goal.is_measured = scenario.run.uses_measured_rate;
  evaluated.verdict = evaluate(demanded, wrong_fail);
  if (condition.quantile > 0) {
    const Summary summary = metrics::summarize(outcome);
    if (const auto latency = metrics::measured_latency(summary, condition.quantile)) {
      evaluated.observed = milliseconds(*latency);
      evaluated.why =
          fmt::format("it is {}{}; ", rounded_beside(static_cast<Duration>(condition.bound), *latency),
                      falls_on_late_write(summary, condition.quantile)
                          ? ", beyond the deadline of " + format_duration(scenario.publish.deadline)
                          : "");
    } else if (demanded.rate.versions() > 0) {
      evaluated.is_infinite = true;
      evaluated.why = falls_on_late_write(summary, condition.quantile)
                          ? "it is beyond the deadline; "
                          : fmt::format("it is infinite, since too many {} were lost; ",
                                        outcome.programs ? "writes" : "versions");
    }
  } else {
    evaluated.observed = demanded.rate.value();
    if (!demanded.goal.is_measured)
      evaluated.interval = evaluated.verdict == Verdict::pass
                               ? interval_of_pass(demanded.rate, demanded.goal.at_least)
                               : demanded.rate.interval();
  }
  if (evaluated.verdict == Verdict::inconclusive)
    evaluated.runs_to_decide = runs_to_decide(demanded, wrong_fail, outcome.runs);
  evaluated.why += explain(demanded, wrong_fail, scenario, outcome, evaluated.verdict);
}

/// Adds to the explanation of a passed expectation how much was tolerated or not checked, and sets `has_gaps`
/// if anything was.
void add_gaps(const Condition& condition, const metrics::ProgramResult& run_result,
              ExpectationResult& evaluated) {
  const bool counts_findings = condition.spec != nullptr && condition.spec->counts_findings();
  const bool counts_writes = condition.metric == MetricId::commit_rate ||
                             condition.metric == MetricId::commit_latency ||
                             condition.metric == MetricId::lost || condition.metric == MetricId::coverage;
  std::uint64_t uncounted = counts_writes ? checks::gaps_of(checks::kCommits, run_result).unchecked : 0;
  if (condition.spec != nullptr && condition.spec->name == checks::kDataRecovery)
    for (const std::string_view metric : {checks::kMissing, checks::kDiverged})
      uncounted +=
          checks::gaps_of(metric, run_result).tolerated + checks::gaps_of(metric, run_result).unchecked;
  const std::string gaps = counts_findings ? checks::gaps_in_words(*condition.spec, run_result, true)
                           : uncounted > 0
                               ? fmt::format("that leaves out {}, which a node need not have or show",
                                             format_count(uncounted, "write"))
                               : "";
  if (gaps.empty()) return;
  evaluated.has_gaps = true;
  evaluated.why =
      counts_findings && evaluated.observed == 0 ? gaps : fmt::format("{}; {}", evaluated.why, gaps);
}

ExpectationResult evaluate_one(const Scenario& scenario, std::size_t index, const Outcome& outcome,
                               std::size_t rates) {
  const Expectation& expectation = scenario.expectations[index];
  const Condition& condition = expectation.condition;
  ExpectationResult evaluated{.that = expectation.that,
                              .observed = {},
                              .interval = {},
                              .why = {},
                              .during = expectation.during,
                              .severity = expectation.severity};
  const double wrong_fail = kWrongFail / static_cast<double>(rates);
  if (!condition.is_rate())
    evaluate_per_run_bound(scenario, index, outcome, evaluated);
  else if (expectation.during.empty())
    evaluate_rate(scenario, condition, outcome, wrong_fail, evaluated);
  else if (const Outcome part = part_during(expectation.during, scenario, outcome).outcome;
           !part.versions.empty())
    evaluate_rate(scenario, condition, part, wrong_fail, evaluated);
  else {
    evaluated.why = describe_empty_phase(evaluated.during);
    evaluated.is_unobserved = true;
  }
  if (outcome.programs && evaluated.verdict == Verdict::pass && !evaluated.is_waived)
    add_gaps(condition, *outcome.programs, evaluated);
  return evaluated;
}

std::string interruption(const Summary& summary) {
  if (summary.open == 0) return "interrupted before its end";
  return fmt::format("interrupted: {} of {} published versions could not be checked", summary.open,
                     summary.published);
}

/// Whether some writes are excluded from the commit rate, but the checks for missing or diverged data still
/// ran. Such an outcome has checked something, even if it has no versions.
bool has_checked_uncounted_writes(const Outcome& outcome) {
  return outcome.programs && checks::gaps_of(checks::kCommits, *outcome.programs).has_any() &&
         (outcome.programs->stats_of(checks::kMissing) || outcome.programs->stats_of(checks::kDiverged));
}

std::vector<std::string> unevaluated_in(const Scenario& scenario, const ScenarioResult& evaluation) {
  std::vector<std::string> all;
  for (const auto& [written, evaluated] : std::views::zip(scenario.expectations, evaluation.expectations))
    if (scenario::is_requested(written) && evaluated.severity == scenario::Severity::fail &&
        evaluated.verdict == Verdict::inconclusive && evaluated.is_unobserved)
      all.push_back(fmt::format(
          R"(no run has checked {}: {}. Let a run check it, or give it severity = "warn")",
          quote(evaluated.that), evaluated.obstacle.empty() ? evaluated.why : evaluated.obstacle));
  return all;
}

bool has_lost_a_node(const Scenario& scenario, const Outcome& outcome) {
  return std::ranges::any_of(
      checks::evaluate(scenario, outcome).failures(),
      [](const metrics::Finding& each) { return each.takes_out && each.metric == checks::kCrashes; });
}

Verdict worst(const ScenarioResult& evaluation) {
  const bool sound = evaluation.reasons.empty() && evaluation.bugs.empty();
  Verdict verdict = sound ? Verdict::pass : Verdict::inconclusive;
  for (const ExpectationResult& evaluated : evaluation.expectations)
    if (evaluated.severity == scenario::Severity::fail) verdict = std::min(verdict, evaluated.verdict);
  return verdict;
}

}  // namespace

std::string_view to_string(Verdict verdict) { return word_for(verdict, "pass", "fail", "inconclusive"); }

std::size_t count_rates(const Scenario& scenario) {
  if (scenario.run.uses_measured_rate) return 0;
  return static_cast<std::size_t>(
      std::ranges::count_if(scenario.expectations, &Condition::is_rate, &Expectation::condition));
}

bool rates_decided(const Scenario& scenario, const Outcome& outcome, std::size_t rates) {
  for (std::size_t i = 0; i < scenario.expectations.size(); ++i)
    if (scenario.expectations[i].condition.is_rate() &&
        evaluate_one(scenario, i, outcome, rates).verdict == Verdict::inconclusive)
      return false;
  return true;
}

ScenarioResult evaluate(const Scenario& scenario, const Outcome& outcome, std::size_t rates) {
  ScenarioResult evaluation;
  for (std::size_t i = 0; i < scenario.expectations.size(); ++i)
    evaluation.expectations.push_back(evaluate_one(scenario, i, outcome, rates));
  const bool fits_description = !outcome.programs || outcome.programs->description_error.empty();
  if (outcome.interrupted)
    evaluation.reasons.push_back(interruption(metrics::summarize(outcome)));
  else if (fits_description && outcome.versions.empty() && !has_checked_uncounted_writes(outcome) &&
           (scenario.publish.versions > 0 || !outcome.programs || outcome.programs->cut_short))
    evaluation.reasons.push_back("nothing was checked: " + why_no_version(outcome));
  else if (outcome.programs && outcome.programs->cut_short)
    evaluation.reasons.push_back("not everything was checked: " + why_no_version(outcome));
  if (!fits_description)
    evaluation.reasons.push_back("not everything was checked: " + outcome.programs->description_error);
  if (outcome.programs)
    for (const auto& [key, why] : checks::broken_requests(*outcome.programs))
      evaluation.reasons.push_back("not everything was checked: " + why);
  if (std::optional<std::string> why = why_nothing_is_checked(scenario))
    evaluation.reasons.push_back(std::move(*why));
  const bool do_others_warn = std::ranges::any_of(scenario.expectations, &Expectation::others_warn);
  const bool has_complete_run = scenario::is_regression_test(scenario) && !do_others_warn &&
                                accept_known_failures(scenario, outcome, evaluation);
  if (outcome.programs && outcome.programs->unevaluated_steps > 0 && !has_complete_run)
    evaluation.reasons.push_back(
        fmt::format("not everything was checked: the cluster could not go on, and {} came after that",
                    format_count(outcome.programs->unevaluated_steps, "step")));
  // An expectation with `others_warn` marks a regression test that was saved from a failing run without
  // shrinking. Such a scenario has faults that its bug does not need, so not all of its faults have to hit.
  if (!do_others_warn)
    add_faults_without_hit(scenario, outcome, evaluation);
  else if (worst(evaluation) == Verdict::pass && has_lost_a_node(scenario, outcome))
    evaluation.reasons.emplace_back(
        "another crash or hang has ended a node, so it may hide the bug of this test");
  evaluation.bugs = faults_with_implausible_hits(outcome);
  // List the requested expectations that no run has checked. That is skipped if the verdict already has a
  // reason to be inconclusive, such as an interruption, which explains them.
  if (evaluation.reasons.empty()) evaluation.unevaluated = unevaluated_in(scenario, evaluation);
  evaluation.verdict = worst(evaluation);
  return evaluation;
}

std::uint64_t runs_for_verdict(const Scenario& scenario, const Outcome& outcome, std::size_t rates,
                               std::uint64_t max) {
  const ScenarioResult evaluation = evaluate(scenario, outcome, rates);
  if (max <= outcome.runs || evaluation.verdict != Verdict::inconclusive || !evaluation.reasons.empty())
    return 0;
  // Estimates are rounded up to a multiple of the runs so far, so accept one that exceeds `max` by less than
  // that.
  const auto fits = [&](std::uint64_t runs) { return runs > 0 && runs < max + outcome.runs; };
  bool may_pass = true;
  std::uint64_t to_pass = 0;
  for (std::size_t i = 0; i < scenario.expectations.size(); ++i) {
    const Expectation& each = scenario.expectations[i];
    if (each.severity != scenario::Severity::fail ||
        evaluation.expectations[i].verdict != Verdict::inconclusive)
      continue;
    may_pass &= each.condition.is_rate();
    if (!each.condition.is_rate()) continue;
    const Outcome part = each.during.empty() ? outcome : part_during(each.during, scenario, outcome).outcome;
    std::uint64_t runs = evaluation.expectations[i].runs_to_decide;
    const RateEvidence seen = demand(each.condition, part);
    if (fits(runs) && seen.goal.looks_high(seen.rate) != seen.goal.at_least) return std::min(runs, max);
    // The runs so far may have been unlucky, so also estimate the runs needed if every version committed.
    if (!fits(runs) && !part.versions.empty())
      runs = runs_to_decide(demand(each.condition, with_all_committed(part)),
                            kWrongFail / static_cast<double>(rates), outcome.runs);
    may_pass &= fits(runs);
    to_pass = std::max(to_pass, runs);
  }
  return may_pass && to_pass > 0 ? std::clamp<std::uint64_t>(to_pass, outcome.runs + 1, max) : 0;
}

/// A passed lower bound on the commits within a time limit is also a lower bound on the overall commit rate.
/// An upper bound carries over only if it has no time limit.
ShownInterval interval_of_commit_rate(const Scenario& scenario, const Outcome& outcome,
                                      const ScenarioResult& evaluation) {
  bool has_lower = false;
  bool has_upper = false;
  for (std::size_t i = 0; i < std::min(scenario.expectations.size(), evaluation.expectations.size()); ++i) {
    const Expectation& each = scenario.expectations[i];
    if (!each.condition.is_rate() || !each.during.empty() || scenario.run.uses_measured_rate ||
        evaluation.expectations[i].verdict != Verdict::pass)
      continue;
    const RateGoal goal = goal_of(each.condition);
    has_lower |= goal.at_least;
    has_upper |= !goal.at_least && goal.within == kNever - 1;
  }
  const CommitRate rate(outcome);
  if (has_lower != has_upper) return {interval_of_pass(rate, has_lower), 1 - kWrongPass, true};
  const double confidence = has_lower ? 1 - 2 * kWrongPass : kConfidence;
  return {rate.interval(confidence), confidence};
}

}  // namespace hearsay::verdict
