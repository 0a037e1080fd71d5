#include "questions/shrink/target.hpp"

#include <fmt/format.h>

#include <string_view>

#include "base/units.hpp"
#include "checks/kinds.hpp"

namespace hearsay::questions {
namespace {

using scenario::Expectation;

Expectation that_none(std::string_view figure) {
  return {.that = fmt::format("{} == 0", figure), .where = {}};
}

/// Adds an expectation, or what stands for a rate in a single run.
void add_as_facts(Expectation expectation, const scenario::Scenario& scenario,
                  std::vector<Expectation>& all) {
  const verdict::Condition condition =
      verdict::parse_condition(expectation.that, expectation.where, scenario::names(scenario.faults));
  expectation.severity = scenario::Severity::fail;
  if (!condition.is_rate()) return all.push_back(expectation);
  const bool is_quantile = condition.quantile > 0;
  if (condition.comparison != (is_quantile ? verdict::Comparison::at_most : verdict::Comparison::at_least))
    return;
  all.push_back(that_none("lost"));
  if (!is_quantile && !condition.within) return;
  expectation.that = "commit_latency.max <= " +
                     format_duration(condition.within.value_or(static_cast<Duration>(condition.bound)));
  all.push_back(expectation);
}

}  // namespace

std::optional<verdict::Failure> target_of(const scenario::Scenario& scenario,
                                          const measure::Outcome& outcome) {
  const verdict::Judgement judgement = verdict::judge(scenario, outcome);
  std::vector<Expectation> candidates;
  for (const verdict::Failure& failure : verdict::failures_in(judgement, scenario, outcome))
    add_as_facts(failure.expectation, scenario, candidates);
  if (outcome.programs)
    for (const measure::Finding& finding : checks::failures_in(*outcome.programs))
      candidates.push_back({.that = checks::figure_named(finding.figure)->expectation(), .where = {}});
  else
    candidates.push_back(that_none("lost"));
  const std::vector<verdict::Condition> conditions = verdict::conditions(scenario);
  for (std::size_t i = 0; i < conditions.size(); ++i)
    if (conditions[i].is_rate() && judgement.expectations[i].verdict != verdict::Verdict::pass)
      add_as_facts(scenario.expectations[i], scenario, candidates);

  scenario::Scenario single = scenario;
  measure::Outcome bare = outcome;
  bare.facts.clear();  // they belong to the old expectations
  for (const Expectation& candidate : candidates) {
    single.expectations = {candidate};
    if (const auto failures = verdict::failures_of(single, bare); !failures.empty()) return failures.front();
  }
  return {};
}

std::vector<Expectation> expectations_for(const verdict::Failure& target,
                                          const scenario::Scenario& scenario) {
  std::vector<Expectation> all;
  const auto add = [&](const Expectation& each, const checks::Figure* figure) {
    const bool is_default = figure != nullptr && figure->zero == checks::Figure::Zero::always &&
                            each.that == figure->expectation() && each.severity == scenario::Severity::fail &&
                            !(figure->is_optional && each.source == Expectation::Source::written);
    if (!is_default) all.push_back(each);
  };
  add(target.expectation, target.figure);
  const std::vector<verdict::Condition> conditions = verdict::conditions(scenario);
  for (std::size_t i = 0; i < conditions.size(); ++i)
    if (const checks::Figure* const figure = conditions[i].figure;
        figure != nullptr && figure->zero == checks::Figure::Zero::always && figure != target.figure &&
        !(figure->is_loss && target.is_loss))
      add(scenario.expectations[i], figure);
  return all;
}

}  // namespace hearsay::questions
