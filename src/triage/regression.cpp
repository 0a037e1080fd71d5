#include "triage/regression.hpp"

#include <algorithm>
#include <exception>
#include <vector>

#include "base/units.hpp"
#include "checks/kinds.hpp"
#include "runner/progress.hpp"
#include "scenario/toml.hpp"
#include "scenario/written.hpp"
#include "testgen/nearby.hpp"
#include "testgen/test_case.hpp"
#include "triage/extension.hpp"

namespace hearsay::triage {
namespace {

std::string text_of_test(const testgen::TestCase& file, const scenario::Scenario& failure,
                         const scenario::Scenario* description) {
  return description == nullptr ? scenario::to_readable_toml(file.rest)
                                : keys_beyond(*description, file, failure.programs.command);
}

bool is_on_findings(const scenario::Expectation& each) {
  return each.condition.metric == scenario::MetricId::signature ||
         (each.condition.spec != nullptr && each.condition.spec->counts_findings());
}

/// Restores the description's expectations on metrics that by default only warn. Shrinking has dropped them.
void add_demands_of(const scenario::Scenario& description, const GuardedBug& bug, testgen::TestCase& test) {
  for (const scenario::Expectation& each : description.expectations)
    if (const checks::MetricSpec* const metric = each.condition.spec;
        metric != nullptr && metric->zero == checks::MetricSpec::Zero::advisory &&
        std::ranges::contains(bug.evaluated, metric) &&
        std::ranges::none_of(test.expectations,
                             [&](const auto& own) { return own.condition.spec == metric; }))
      test.expectations.push_back(each);
}

/// Adds the expectations that make `test` fail if `bug` returns, and relaxes the limits that the program may
/// exceed once the bug is repaired.
void guard(const GuardedBug& bug, const scenario::Scenario& failure, testgen::TestCase& test) {
  constexpr Duration kMaxWaitOfTry = 5 * kMinute;
  for (scenario::Expectation& each : test.expectations)
    if (each.that == bug.signature) each.severity = scenario::Severity::fail;
  if (!bug.signature.empty() && !scenario::is_regression_test(failure))
    test.expectations.push_back(scenario::expectation_of_absence(bug.signature));
  // Expect the bug's metric explicitly, so that the test cannot pass unless the bug's check has run.
  if (const checks::MetricSpec* const own =
          bug.shown ? checks::metric_named(bug.shown->finding.metric) : nullptr;
      own != nullptr && own->counts_findings() &&
      std::ranges::none_of(test.expectations, [own](const auto& each) { return each.condition.spec == own; }))
    test.expectations.push_back(scenario::expectation_of_none(*own));
  test.budget.reset();
  // The test's runs lengthen the faults. Once the program no longer crashes, it may need a long time to
  // recover from them.
  if (failure.programs.server && bug.shown && bug.shown->finding.exit)
    test.recovery_period = std::max(test.recovery_period.value_or(0), kMaxWaitOfTry);
}

}  // namespace

GuardedBug guarded_bug(const scenario::Scenario& failure, const metrics::Outcome& run,
                       const std::string& signature, const scenario::Scenario* original) {
  GuardedBug bug = {signature, verdict::failure_with(signature, failure, run)};
  if (const std::vector<verdict::Failure> bugs = verdict::bugs_of(failure, run);
      !bug.shown && !bugs.empty() && (signature.empty() || bugs.front().is_new()))
    bug.shown = bugs.front();
  if (bug.shown) bug.signature = bug.shown->signature();
  for (const checks::MetricSpec* metric : checks::metric_specs())
    if (run.programs && run.programs->stats_of(metric->name)) bug.evaluated.push_back(metric);
  bug.longest_fault = failure.programs.server ? kMinute : kSecond;
  for (const testgen::TestStep& step : testgen::TestCase::of(original != nullptr ? *original : failure).steps)
    bug.longest_fault = std::max(bug.longest_fault, step.length().value_or(0));
  return bug;
}

std::string regression_test(const scenario::Scenario& failure, const GuardedBug& bug,
                            const scenario::Scenario* description, std::uint32_t runs) {
  testgen::TestCase exact = testgen::TestCase::of(failure);
  guard(bug, failure, exact);
  if (description != nullptr) add_demands_of(*description, bug, exact);
  testgen::TestCase test = {.rest = scenario::parse_toml(exact.toml(), failure.file)};
  test.erase("", "name").set("run", "repeat", std::int64_t{runs});
  test.set("run", "exact_seed", static_cast<std::int64_t>(exact.seed));
  if (!exact.steps.empty()) test.set("", "fault", testgen::steps_with_nearby_times(exact));
  // Lengthen the faults only if all expectations concern findings. A bound on a time or on traffic holds only
  // for the faults for which it was written.
  if (std::ranges::all_of(exact.expectations, is_on_findings))
    test.set_text("run", "stretch", format_duration(bug.longest_fault));
  return text_of_test(test, failure, description);
}

std::string unshrunk_test(const scenario::Scenario& original, const GuardedBug& bug,
                          const scenario::Scenario* description) {
  testgen::TestCase exact = testgen::TestCase::of(original);
  guard(bug, original, exact);
  for (scenario::Expectation& each : exact.expectations)
    each.others_warn = each.condition.metric == scenario::MetricId::signature;
  testgen::TestCase test = {.rest = scenario::parse_toml(exact.toml(), original.file)};
  return text_of_test(test.erase("", "name").set("run", "repeat", std::int64_t{1}), original, description);
}

std::optional<ReproductionRate> reproduction_rate_of(runner::Runner& runner, const scenario::Scenario& test,
                                                     const std::string& signature,
                                                     runner::Listener& listener) {
  // If this many runs show the bug, a test with as many runs misses it in another build less than 1% of the
  // time.
  constexpr std::uint32_t kEnough = 5;
  constexpr std::uint32_t kMaxRuns = 160;
  ReproductionRate found;
  runner::WorkPlan plan(listener, 1, runner::EstimateKind::at_least);
  for (std::uint32_t wanted = kMinRunsOfTest; wanted <= kMaxRuns && found.showing < kEnough; wanted *= 2) {
    std::vector<scenario::Scenario> runs(wanted - found.runs, test);
    for (std::size_t i = 0; i < runs.size(); ++i) scenario::set_seed(runs[i], test.seed + found.runs + i);
    const auto take = [&](std::size_t i, const runner::Runs& run) {
      if (runner.interrupted()) return false;
      if (run.thrown) std::rethrow_exception(run.thrown);
      for (const verdict::Failure& bug : verdict::bugs_of(runs[i], run.outcome.value()))
        if (bug.is_new() || bug.signature() == signature)
          ++(bug.signature() == signature ? found.showing : found.others[bug.signature()]);
      return true;
    };
    runner::Progress progress(plan, 0, runs.size(), "counting the runs of the test that show the bug");
    runner.run_each(runs, take, progress);
    if (runner.interrupted()) return {};
    found.runs = wanted;
  }
  return found;
}

}  // namespace hearsay::triage
