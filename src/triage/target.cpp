#include "triage/target.hpp"

#include <ranges>

#include "base/units.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/evaluation/fault_kinds.hpp"
#include "checks/kinds.hpp"

namespace hearsay::triage {
namespace {

using scenario::Expectation;

/// Adds an expectation to `all`. A bound on a rate is replaced with bounds that a single run can violate,
/// such as `lost == 0`.
void add_as_per_run_bounds(Expectation expectation, std::vector<Expectation>& all) {
  const verdict::Condition condition = expectation.condition;

  expectation.severity = scenario::Severity::fail;
  if (!condition.is_rate()) return all.push_back(expectation);
  const bool is_quantile = condition.quantile > 0;
  if (is_quantile != condition.is_upper_bound()) return;
  all.push_back(scenario::expectation_that("lost == 0"));
  all.back().during = expectation.during;
  if (!is_quantile && !condition.within) return;
  all.push_back(scenario::expectation_that(
      (condition.comparison == verdict::CompareOp::below ? "commit_latency.max < "
                                                         : "commit_latency.max <= ") +
      format_duration(condition.within.value_or(static_cast<Duration>(condition.bound)))));
  all.back().during = expectation.during;
}

}  // namespace

std::optional<verdict::Failure> target_of(const scenario::Scenario& scenario, const metrics::Outcome& outcome,
                                          const std::string& signature) {
  const verdict::ScenarioResult evaluation = verdict::evaluate(scenario, outcome);
  const std::vector<verdict::Failure> failures = verdict::failures_in(evaluation, scenario, outcome);
  const std::vector<verdict::Failure> bugs = verdict::bugs_among(failures, scenario, outcome);
  for (const verdict::Failure& bug : bugs)
    if (checks::is_signature(signature, bug.signature())) return bug;
  if (!bugs.empty() && bugs.front().is_violation() && bugs.front().spec != nullptr) return bugs.front();
  std::vector<Expectation> candidates;
  for (const verdict::Failure& failure : failures) add_as_per_run_bounds(failure.expectation, candidates);
  if (outcome.programs)
    for (const metrics::Finding& finding : checks::violations_in(*outcome.programs))
      candidates.push_back(scenario::expectation_of_none(*checks::metric_named(finding.metric)));
  else
    candidates.push_back(scenario::expectation_that("lost == 0"));
  for (auto [expectation, evaluated] : std::views::zip(scenario.expectations, evaluation.expectations))
    if (expectation.condition.is_rate() && evaluated.verdict != verdict::Verdict::pass)
      add_as_per_run_bounds(expectation, candidates);

  scenario::Scenario single = scenario;
  metrics::Outcome bare = outcome;
  bare.run_values.clear();  // These values belong to the original expectations.
  for (const Expectation& candidate : candidates) {
    single.expectations = {candidate};
    if (const auto own = verdict::failures_of(single, bare); !own.empty()) return own.front();
  }
  return {};
}

std::shared_ptr<const metrics::Outcome> bare_copy_of(metrics::Outcome outcome) {
  outcome.run_values.clear();
  if (outcome.programs) outcome.programs->run_log.reset();
  return std::make_shared<const metrics::Outcome>(std::move(outcome));
}

std::vector<Expectation> expectations_for(const verdict::Failure& target,
                                          const scenario::Scenario& scenario) {
  std::vector<Expectation> all;
  const auto add = [&](const Expectation& each, const checks::MetricSpec* metric) {
    const bool is_default = metric != nullptr && metric->zero == checks::MetricSpec::Zero::always &&
                            each.that == metric->expectation() &&
                            (each.severity == scenario::Severity::fail || each.is_weakened) &&
                            !(metric->is_optional && each.source == Expectation::Source::written);
    if (!is_default) all.push_back(each);
  };
  add(target.expectation, target.spec);
  for (const scenario::Expectation& expectation : scenario.expectations)
    if (const checks::MetricSpec* const metric = expectation.condition.spec;
        metric != nullptr && metric->zero == checks::MetricSpec::Zero::always && metric != target.spec &&
        !(metric->is_loss && target.is_loss))
      add(expectation, metric);
  return all;
}

}  // namespace hearsay::triage
