#include "search/pair.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/errors.hpp"
#include "search/test_text.hpp"

namespace hearsay::search {
namespace {

/// Runs the test, and returns why it does not pass, if it does not. It uses a separate `Confirmer`, since
/// what two nodes do must not affect the limits of later runs.
std::optional<std::string> trouble_in(const Test& test, const Tester& tester) {
  Confirmer confirmer(tester.runner, tester.program, runner::nobody(), false);
  const std::optional<Confirmation> run = confirmer.test(test);
  if (!run) return confirmer.last_refusal();
  const TestResult& result = run->result;
  if (const auto bug = std::ranges::find_if(result.bugs, &verdict::Failure::is_new); bug != result.bugs.end())
    return failure_in_brief(*bug, result);
  if (!result.has_evaluated_a_cluster()) return why_untested(result.evaluation);
  return {};
}

}  // namespace

std::optional<std::string> why_no_pair(Test test, const Tester& tester) {
  test.test.nodes = 2;
  test.test.steps.clear();
  test.test.expectations.clear();
  test.test.budget = tester.budget_by_time(test);
  std::optional<std::string> trouble;
  try {
    trouble = trouble_in(test, tester);
  } catch (const InputError& error) {  // The description refers to a third node.
    trouble = error.what();
  }
  if (!trouble) return std::nullopt;
  return "two nodes do not pass without faults" +
         (trouble->empty() ? "" : ": " + trouble->substr(0, trouble->find('\n')));
}

std::optional<std::string> why_no_pair(const Confirmation& failed, const Tester& tester) {
  Test test = failed.test;
  Duration length = failed.before_wait.outcome.duration;
  for (const verdict::Failure& bug : failed.result.bugs)
    if (!bug.may_recover() && bug.finding.at != kNever) length = std::max(length, bug.finding.at);
  test.test.length = (length / kSecond + 1) * kSecond;
  return why_no_pair(std::move(test), tester);
}

}  // namespace hearsay::search
