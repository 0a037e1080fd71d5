#include "verdict/regression_test.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "checks/evaluation/evaluate.hpp"
#include "scenario/stretch.hpp"

namespace hearsay::verdict {

bool accept_known_failures(const scenario::Scenario& scenario, const metrics::Outcome& outcome,
                           ScenarioResult& evaluation) {
  if (!outcome.programs) return false;
  const checks::EvaluatedFindings evaluated_findings = checks::evaluate(scenario, outcome);
  if (evaluated_findings.has_new_failure()) return false;
  std::vector<std::vector<metrics::Finding>> by_run(outcome.runs);
  for (const metrics::Finding& finding : outcome.programs->findings)
    by_run.at(finding.run).push_back(finding);
  std::uint32_t fallen = 0;
  std::uint32_t long_runs = 0;
  std::uint32_t complete_long_runs = 0;
  for (std::uint32_t run = 0; run < outcome.runs; ++run) {
    const checks::EvaluatedFindings own = checks::evaluate(scenario, by_run[run]);
    fallen += own.collapsed_at ? 1 : 0;
    if (!scenario::is_fully_stretched(scenario.run, outcome.seed + run)) continue;
    ++long_runs;
    complete_long_runs += own.collapsed_at ? 0 : 1;
  }

  for (std::size_t i = 0; i < scenario.expectations.size(); ++i) {
    const scenario::Expectation& expectation = scenario.expectations[i];
    ExpectationResult& evaluated = evaluation.expectations[i];
    const auto is_accepted = [&](const checks::EvaluatedFinding& each) {
      return each.spec == expectation.condition.spec && each.status <= checks::FindingStatus::follows;
    };
    if (evaluated.verdict == Verdict::fail && (std::ranges::any_of(evaluated_findings.all, is_accepted) ||
                                               scenario.search.known.contains(expectation.that))) {
      evaluated.severity = scenario::Severity::warn;
      evaluated.why.insert(0, "accepted by [[known]]: ");
    } else if (evaluated.verdict == Verdict::inconclusive && fallen > 0) {
      evaluated.severity = scenario::Severity::warn;
    } else if (expectation.condition.metric == MetricId::signature && fallen > 0) {
      evaluated.why +=
          fmt::format("; a known failure has ended {} of the runs, and may hide it there", fallen);
    }
  }
  if (fallen < outcome.runs && (long_runs == 0 || complete_long_runs > 0)) return true;
  evaluation.reasons.push_back(
      fmt::format("a known failure has ended every run{}, so it may hide the bug of this test",
                  fallen < outcome.runs ? " with long faults" : ""));
  return false;
}

}  // namespace hearsay::verdict
