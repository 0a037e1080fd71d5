#include <fmt/format.h>

#include <algorithm>

#include "base/unicode.hpp"
#include "report/check/check.hpp"
#include "report/check/what_went_wrong.hpp"
#include "report/test_suite.hpp"

namespace hearsay::report {
namespace {

using End = TestCase::End;

TestCase subject_case(const CheckResult& check, const regression::Change& change, bool is_accepted) {
  TestCase shown = {.name = name(change) + " no worse", .where = {.file = check.result.scenario.file}};
  shown.details =
      fmt::format("{}\n{}: {}\n", change_text(change), to_string(change.status), explanation_of(change));
  if (!change.is_worse() || is_accepted) return shown;
  shown.end = End::fail;
  shown.type = "fail";
  shown.message = change_text(change);
  shown.details += printable(what_went_wrong(check, change)) + '\n' + worst_runs(change) +
                   fmt::format("\nto see it: {}\n", command_for(change, check.show));
  return shown;
}

}  // namespace

std::vector<TestSuite> test_suites(const CheckResults& checks) {
  std::vector<TestSuite> suites;
  const bool has_failed = std::ranges::contains(checks.all, verdict::Verdict::fail, &CheckResult::verdict);
  for (const CheckResult& check : checks.all) {
    // The test cases of `check` are compared metrics, so remove the expectations from this copy.
    Result result = check.result;
    result.evaluation.verdict = check.verdict;
    if (!check.is_alone) result.evaluation.expectations.clear();
    result.evaluation.reasons = check.reasons;
    TestSuite suite = test_suite(result);
    suite.properties.emplace_back("against", printable(check.against));
    if (!check.base_commit.empty()) suite.properties.emplace_back("base_commit", check.base_commit);
    // Without a failure elsewhere, the error must stay, or the file would show a pass.
    if (check.is_unfinished && has_failed) {
      suite.cases.front().end = End::skipped;
      suite.cases.front().type = "skipped";
    }
    for (const regression::Change& change : check.changes)
      if (change.has_values() || change.is_worse())
        suite.cases.push_back(subject_case(check, change, checks.is_update));
    suites.push_back(std::move(suite));
  }
  for (const MissingResult& missing : checks.missing) suites.push_back(test_suite(missing));
  return suites;
}

}  // namespace hearsay::report
