#include "results/verdict/regression_test.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "programs/checks/judge.hpp"

namespace hearsay::verdict {

bool accept_known_failures(const scenario::Scenario& scenario, const measure::Outcome& outcome,
                           Judgement& judgement) {
  if (!outcome.programs) return false;
  const checks::Rulings rulings = checks::judge(scenario, outcome);
  if (rulings.has_new_failure()) return false;
  std::vector<std::vector<measure::Finding>> by_run(outcome.runs);
  for (const measure::Finding& finding : outcome.programs->findings)
    by_run.at(finding.run).push_back(finding);
  const auto fallen = std::ranges::count_if(
      by_run, [&](const auto& own) { return checks::judge(scenario, own).fell_at != kNever; });

  for (std::size_t i = 0; i < scenario.expectations.size(); ++i) {
    const scenario::Expectation& expectation = scenario.expectations[i];
    Judged& judged = judgement.expectations[i];
    const auto is_accepted = [&](const checks::Ruling& each) {
      return each.figure == expectation.condition.figure && each.standing <= checks::Standing::follows;
    };
    if (judged.verdict == Verdict::fail &&
        (std::ranges::any_of(rulings.all, is_accepted) || scenario.search.known.contains(expectation.that))) {
      judged.severity = scenario::Severity::warn;
      judged.why.insert(0, "accepted by [[known]]: ");
    } else if (judged.verdict == Verdict::inconclusive && fallen > 0) {
      judged.severity = scenario::Severity::warn;
    } else if (expectation.condition.metric == Metric::signature && fallen > 0) {
      judged.why += fmt::format("; a known failure has ended {} of the runs, and may hide it there", fallen);
    }
  }
  if (std::cmp_less(fallen, outcome.runs)) return true;
  judgement.reasons.emplace_back("a known failure has ended every run, so it may hide the bug of this test");
  return false;
}

}  // namespace hearsay::verdict
