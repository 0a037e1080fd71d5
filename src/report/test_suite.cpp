#include "report/test_suite.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/check.hpp"
#include "report/loss_words.hpp"
#include "report/run/result_tables.hpp"

namespace hearsay::report {
namespace {

using End = TestCase::End;
using verdict::Verdict;

std::string to_repeat(const std::string& command) {
  return command.empty() ? "" : "to reproduce: " + command + "\n";
}

End end_of(const verdict::ExpectationResult& evaluated) {
  if (evaluated.is_waived) return End::skipped;
  if (evaluated.verdict == Verdict::pass) return End::pass;
  if (evaluated.severity == scenario::Severity::warn) return End::warned;
  return evaluated.verdict == Verdict::fail ? End::fail : End::error;
}

std::vector<std::pair<std::string, std::string>> properties(const Result& result) {
  const metrics::Outcome& outcome = result.outcome;
  std::vector<std::pair<std::string, std::string>> all = {
      {"seed", fmt::to_string(outcome.seed)},
      {"command", result.command},
      {"world", outcome.world},
      {"runs", fmt::to_string(outcome.runs)},
      {"nodes", fmt::to_string(outcome.nodes)},
      {"verdict", std::string(verdict::to_string(result.evaluation.verdict))},
  };
  if (result.command.empty()) all.erase(all.begin() + 1);
  if (const std::vector<std::string> faults = dropping_faults(result); !faults.empty())
    all.emplace_back("dropping_faults", fmt::format("{}", fmt::join(faults, ", ")));
  for (const LossName& name : kLossNames)
    if (const std::optional<double> rate = loss_rate(losses_of(result), name))
      all.emplace_back(name.key, fmt::to_string(*rate));
  return all;
}

/// Returns the position of expectation `i` in the scenario file.
Location place(const scenario::Scenario& scenario, std::size_t i) {
  return i < scenario.expectations.size() ? scenario.expectations[i].where : Location{.file = scenario.file};
}

/// Returns the test case of an expectation. The case fails if the expectation fails, and is an error if it is
/// inconclusive. If the expectation is only a warning, the case is never worse than `warned`. A check that
/// does not apply is skipped.
TestCase test_case(const verdict::ExpectationResult& evaluated, const Location& where,
                   const std::string& command) {
  TestCase shown = {.name = in_full(evaluated), .end = end_of(evaluated), .where = where};
  const std::string verdict(evaluated.is_waived ? "skipped" : verdict::to_string(evaluated.verdict));
  shown.details = fmt::format("{}: {}\n{}\n", verdict, shown.name, evaluated.why);
  if (shown.end == End::pass) return shown;
  shown.type = verdict;
  shown.message = evaluated.why;
  shown.details += to_repeat(command);
  return shown;
}

/// Returns the test case for everything apart from expectations that affects the verdict, such as faults that
/// never hit, an interruption, or a bug in Hearsay. Every suite has this case, so no suite is empty.
TestCase evidence_case(const verdict::ScenarioResult& evaluation, const Location& where,
                       const std::string& command) {
  TestCase shown = {.name = "evidence", .where = where};
  const bool bug = !evaluation.bugs.empty();
  if (!bug && evaluation.reasons.empty()) return shown;
  shown.end = End::error;
  shown.type = bug ? "bug" : "inconclusive";
  shown.message = bug ? evaluation.bugs.front() : evaluation.reasons.front();
  for (const std::string& reason : evaluation.reasons) shown.details += reason + '\n';
  for (const std::string& found : evaluation.bugs) shown.details += bug_report(found) + '\n';
  shown.details += to_repeat(command);
  return shown;
}

}  // namespace

TestSuite test_suite(const Result& result) {
  TestSuite suite = {.name = result.scenario.name, .file = result.scenario.file};
  const bool in_real_time = result.outcome.lag.has_value();
  if (in_real_time || result.spent)
    suite.seconds =
        static_cast<double>(result.spent.value_or(result.outcome.duration + result.outcome.waited())) /
        kSecond;
  suite.properties = properties(result);
  suite.cases.push_back(evidence_case(result.evaluation, {.file = suite.file}, result.command));
  const std::vector<verdict::ExpectationResult>& evaluated = result.evaluation.expectations;
  for (std::size_t i = 0; i < evaluated.size(); ++i)
    suite.cases.push_back(test_case(evaluated[i], place(result.scenario, i), result.command));
  suite.out = to_text(result, {.has_details = true}, false);
  return suite;
}

TestSuite test_suite(const MissingResult& missing) {
  TestSuite suite = {.name = missing.scenario.name, .file = missing.scenario.file};
  suite.properties = {{"seed", fmt::to_string(missing.scenario.seed)}, {"command", missing.command}};
  const bool skipped = missing.why.empty();
  suite.cases = {{.name = "evidence",
                  .end = skipped ? End::skipped : End::error,
                  .type = skipped ? "skipped" : "no result",
                  .message = skipped ? "it was not run" : missing.why,
                  .details = (skipped ? "it was not run" : missing.why) + '\n' + to_repeat(missing.command),
                  .where = {.file = suite.file}}};
  return suite;
}

std::vector<TestSuite> test_suites(const Results& results) {
  std::vector<TestSuite> suites;
  suites.reserve(results.results.size());
  for (const Result& result : results.results) suites.push_back(test_suite(result));
  for (const MissingResult& missing : results.missing) suites.push_back(test_suite(missing));
  return suites;
}

}  // namespace hearsay::report
