#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/rounded.hpp"
#include "base/shown.hpp"
#include "base/units.hpp"
#include "results/verdict/caveats.hpp"
#include "results/verdict/demand.hpp"
#include "results/verdict/during.hpp"
#include "results/verdict/evidence.hpp"
#include "results/verdict/judge_facts.hpp"
#include "results/verdict/regression_test.hpp"
#include "results/verdict/verdict.hpp"

namespace hearsay::verdict {
namespace {

using measure::Outcome;
using measure::Summary;
using scenario::Expectation;
using scenario::Scenario;

void judge_rate(const Scenario& scenario, const Condition& condition, const Outcome& outcome,
                double wrong_fail, Judged& judged) {
  const Demand demanded = demand(condition, outcome);
  if (condition.quantile > 0) {
    if (const auto latency = measure::latency(measure::summarize(outcome), condition.quantile)) {
      judged.observed = milliseconds(*latency);
      judged.why =
          fmt::format("it is {}; ", rounded_beside(static_cast<Duration>(condition.bound), *latency));
    } else if (demanded.rate.versions() > 0) {
      judged.why = "it is infinite, since too many versions were lost; ";
    }
  } else {
    judged.observed = demanded.rate.value();
    judged.interval = demanded.rate.interval();
  }
  judged.verdict = judge(demanded, wrong_fail);
  judged.why += explain(demanded, wrong_fail, scenario, outcome, judged.verdict);
}

Judged judge_one(const Scenario& scenario, std::size_t index, const Outcome& outcome, std::size_t rates) {
  const Expectation& expectation = scenario.expectations[index];
  const Condition& condition = expectation.condition;
  Judged judged{.that = expectation.that,
                .observed = {},
                .interval = {},
                .why = {},
                .during = expectation.during,
                .severity = expectation.severity};
  const double wrong_fail = kWrongFail / static_cast<double>(rates);
  if (!condition.is_rate())
    judge_fact(scenario, index, outcome, judged);
  else if (expectation.during.empty())
    judge_rate(scenario, condition, outcome, wrong_fail, judged);
  else if (const Outcome part = part_during(expectation.during, scenario, outcome).outcome;
           !part.versions.empty())
    judge_rate(scenario, condition, part, wrong_fail, judged);
  else
    judged.why = nothing_during(judged.during);
  return judged;
}

std::string interruption(const Summary& summary) {
  if (summary.open == 0) return "interrupted before its end";
  return fmt::format("interrupted: {} of {} published versions could not be checked", summary.open,
                     summary.published);
}

Verdict worst(const Judgement& judgement) {
  const bool sound = judgement.reasons.empty() && judgement.bugs.empty();
  Verdict verdict = sound ? Verdict::pass : Verdict::inconclusive;
  for (const Judged& judged : judgement.expectations)
    if (judged.severity == scenario::Severity::fail) verdict = std::min(verdict, judged.verdict);
  return verdict;
}

}  // namespace

std::string_view to_string(Verdict verdict) { return word_for(verdict, "pass", "fail", "inconclusive"); }

std::size_t count_rates(const Scenario& scenario) {
  return static_cast<std::size_t>(
      std::ranges::count_if(scenario.expectations, &Condition::is_rate, &Expectation::condition));
}

bool rates_decided(const Scenario& scenario, const Outcome& outcome, std::size_t rates) {
  for (std::size_t i = 0; i < scenario.expectations.size(); ++i)
    if (scenario.expectations[i].condition.is_rate() &&
        judge_one(scenario, i, outcome, rates).verdict == Verdict::inconclusive)
      return false;
  return true;
}

Judgement judge(const Scenario& scenario, const Outcome& outcome, std::size_t rates) {
  Judgement judgement;
  for (std::size_t i = 0; i < scenario.expectations.size(); ++i)
    judgement.expectations.push_back(judge_one(scenario, i, outcome, rates));
  if (outcome.interrupted)
    judgement.reasons.push_back(interruption(measure::summarize(outcome)));
  else if (outcome.versions.empty() &&
           (scenario.publish.versions > 0 || !outcome.programs || outcome.programs->cut_short))
    judgement.reasons.push_back("nothing was checked: " + why_no_version(outcome));
  else if (outcome.programs && outcome.programs->cut_short)
    judgement.reasons.push_back("not everything was checked: " + why_no_version(outcome));
  if (outcome.programs && !outcome.programs->filter_error.empty())
    judgement.reasons.push_back("not everything was checked: " + outcome.programs->filter_error);
  if (std::string why = why_nothing_is_checked(scenario); !why.empty())
    judgement.reasons.push_back(std::move(why));
  const bool has_whole_run =
      scenario::is_regression_test(scenario) && accept_known_failures(scenario, outcome, judgement);
  if (outcome.programs && outcome.programs->unjudged_steps > 0 && !has_whole_run)
    judgement.reasons.push_back(
        fmt::format("not everything was checked: the cluster could not go on, and {} came after that",
                    shown_count(outcome.programs->unjudged_steps, "step")));
  // A scenario that was never shrunk has faults that its bug does not need.
  if (std::ranges::none_of(scenario.expectations, &Expectation::others_warn))
    add_faults_without_hit(scenario, outcome, judgement);
  else if (worst(judgement) == Verdict::pass && is_ended_by_crashes(scenario, outcome))
    judgement.reasons.emplace_back("another crash has ended the run, so it may hide the bug of this test");
  judgement.bugs = faults_off_their_chance(outcome);
  judgement.verdict = worst(judgement);
  return judgement;
}

bool more_runs_may_decide(const Scenario& scenario, const Outcome& outcome, std::size_t rates,
                          std::uint64_t runs) {
  const Judgement judgement = judge(scenario, outcome, rates);
  if (judgement.verdict != Verdict::inconclusive || !judgement.reasons.empty()) return false;
  for (std::size_t i = 0; i < scenario.expectations.size(); ++i)
    if (const Expectation& each = scenario.expectations[i];
        each.severity == scenario::Severity::fail &&
        judgement.expectations[i].verdict == Verdict::inconclusive &&
        (!each.condition.is_rate() ||
         !may_be_decided(each.condition,
                         each.during.empty() ? outcome : part_during(each.during, scenario, outcome).outcome,
                         kWrongFail / static_cast<double>(rates), runs)))
      return false;
  return true;
}

}  // namespace hearsay::verdict
