#include <fmt/format.h>

#include <algorithm>

#include "report/test_suite.hpp"

namespace hearsay::report {
namespace {

std::string title(const VariantResult& row) {
  std::string text = row.result.scenario.name;
  for (const Setting& setting : row.settings) text += fmt::format(" {}={}", setting.key, setting.value);
  return text;
}

TestCase difference_case(const VariantResult& row) {
  TestCase shown = {.name = "not worse than the reference", .where = {.file = row.result.scenario.file}};
  for (const regression::Change& change : row.relative->changes)
    if (change.is_worse()) shown.message += (shown.message.empty() ? "" : "; ") + change_text(change);
  if (shown.message.empty()) shown.message = "nothing is worse";
  shown.details = shown.message + '\n';
  if (row.relative->is != RelativeResult::Status::worse) return shown;
  shown.end = TestCase::End::fail;
  shown.type = "fail";
  shown.details += "to reproduce: " + row.result.command + '\n';
  return shown;
}

bool fails_the_gate(const verdict::ExpectationResult& evaluated) {
  return evaluated.verdict == verdict::Verdict::fail && evaluated.severity == scenario::Severity::fail;
}

/// Returns the test suite of one row. Inconclusive expectations, and all expectations of the old build, only
/// warn. But an expectation that no run evaluated is added to the reasons for an inconclusive verdict, so
/// that a comparison with `--gate` does not pass.
TestSuite suite_of_row(const VariantResult& row, const ComparisonResult& comparison) {
  Result result = row.result;
  result.evaluation.verdict = verdict_on(row);
  result.evaluation.reasons.append_range(unevaluated_in(row));
  if (comparison.has_gate && !comparison.advice.empty() && row.relative &&
      row.relative->is == RelativeResult::Status::alike) {
    result.evaluation.verdict = std::min(result.evaluation.verdict, verdict::Verdict::inconclusive);
    result.evaluation.reasons.push_back(comparison.advice);
  }
  for (verdict::ExpectationResult& evaluated : result.evaluation.expectations)
    if (evaluated.verdict == verdict::Verdict::inconclusive || build_in(row.settings) == kOldBuild)
      evaluated.severity = scenario::Severity::warn;
  return test_suite(result);
}

}  // namespace

std::vector<std::string> unevaluated_in(const VariantResult& row) {
  return build_in(row.settings) == kOldBuild ? std::vector<std::string>() : row.result.evaluation.unevaluated;
}

bool fails_an_expectation(const VariantResult& row) {
  return build_in(row.settings) != kOldBuild &&
         std::ranges::any_of(row.result.evaluation.expectations, fails_the_gate);
}

verdict::Verdict verdict_on(const VariantResult& row) {
  if (row.relative && row.relative->is == RelativeResult::Status::worse) return verdict::Verdict::fail;
  const verdict::ScenarioResult& evaluation = row.result.evaluation;
  if (fails_an_expectation(row)) return verdict::Verdict::fail;
  const bool sound = evaluation.reasons.empty() && evaluation.bugs.empty() && unevaluated_in(row).empty();
  return sound ? verdict::Verdict::pass : verdict::Verdict::inconclusive;
}

std::vector<TestSuite> test_suites(const ComparisonResult& comparison) {
  std::vector<TestSuite> suites;
  for (const VariantResult& row : comparison.rows) {
    TestSuite suite = suite_of_row(row, comparison);
    suite.name = title(row);
    for (const Setting& setting : row.settings) suite.properties.emplace_back(setting.key, setting.value);
    if (row.relative) suite.cases.push_back(difference_case(row));
    suites.push_back(std::move(suite));
  }
  for (const MissingResult& missing : comparison.missing) {
    TestCase& evidence = suites.emplace_back(test_suite(missing)).cases.front();
    if (!comparison.has_gate || !missing.why.empty()) continue;
    evidence.end = TestCase::End::error;
    evidence.type = "inconclusive";
  }
  return suites;
}

}  // namespace hearsay::report
