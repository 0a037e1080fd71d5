#include "questions/try/tester.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/shown.hpp"
#include "checks/flaws.hpp"
#include "questions/try/draws.hpp"
#include "questions/try/profile.hpp"
#include "questions/try/releases.hpp"
#include "questions/try/row_text.hpp"

namespace hearsay::questions {

std::vector<scenario::Scenario> Tester::scenarios_of(const std::vector<TestCase>& tests) const {
  std::vector<scenario::Scenario> scenarios;
  scenarios.reserve(tests.size());
  for (const TestCase& test : tests) scenarios.push_back(scenario_of(test, subject));
  return scenarios;
}

std::uint64_t Tester::budget_by_time(const TestCase& test) const {
  constexpr std::uint64_t kWorkToStart = 100'000;
  constexpr std::uint64_t kWorkOfWrite = 200;  // steps for each version and node
  const Duration time = busy_until(test) + test.deadline + test.clients.quiet.value_or(0);
  return kWorkToStart + 10 * work_of_second * static_cast<std::uint64_t>(time / kSecond) +
         test.versions * test.nodes * kWorkOfWrite;
}

void Tester::tell(TryLine::Kind kind, std::string_view name, const std::string& text) const {
  if (!runner.interrupted()) listener.found({kind, std::string(name), text});
}

void Tester::tell_failure(const TestCase& test, const std::string& text) const {
  const bool compares = !subject.from.empty() && !trial.failure;
  tell(TryLine::Kind::failed, test.name,
       compares ? text + "; " + how_each_does_alone(runner, subject, test) : text);
}

/// The row itself tells of lost versions.
void Tester::warn(const TestCase& test, const TestResult& result) {
  const std::string where = test.name == kSearch ? fmt::format("with {}: ", in_short(test)) : "";
  const auto tell_once = [&](const std::string& kind, const std::string& text) {
    if (warned.insert(kind).second) tell(TryLine::Kind::warning, test.name, where + text);
  };
  for (const auto& [message, has_held] : result.found().sometimes) sometimes[message] |= has_held;
  for (const measure::Evidence& fault : result.outcome.faults)
    if (fault.hit > 0) trial.faults.insert(fault.kind);
  if (test.only_crashes_fail) return;
  for (const verdict::Failure& failure : result.failures)
    if (failure.warns() && !failure.is_loss) tell_once(failure.finding.flaw.kind, failure.text());
  for (const measure::Finding& warning : result.found().findings_of(checks::kWarning))
    tell_once(warning.flaw.kind, warning.text);
}

void Tester::tell_sometimes() const {
  constexpr std::size_t kMostNamed = 50;
  std::vector<std::string> unmet;
  for (const auto& [message, has_held] : sometimes)
    if (!has_held) unmet.push_back(hearsay::shown(message));
  const std::size_t count = unmet.size();
  if (count > kMostNamed) unmet.resize(kMostNamed), unmet.emplace_back("and more");
  if (count > 0)
    tell(TryLine::Kind::warning, "sometimes",
         fmt::format("{} of {} never held, so no run tested that: {}", count,
                     shown_count(sometimes.size(), "assertion"), fmt::join(unmet, ", ")));
  else if (!sometimes.empty())
    tell(TryLine::Kind::passed, "sometimes",
         fmt::format("each of {} held in some run", shown_count(sometimes.size(), "assertion")));
}

Waited Tester::wait_for(const TestCase& test, const TestResult& failed) {
  constexpr std::uint64_t kWorkToWait = 80'000;  // steps: some seconds of a Python program
  runner::ProgressLine line(listener);
  line.say(test.name + ": waiting longer");
  const auto times = static_cast<std::uint64_t>(std::clamp<Duration>(plan.time / (20 * kSecond), 1, 20));
  const bool is_known_to_fail = trial.failure && quiet == kUsualQuiet;
  Waited waited =
      wait_longer(runner, subject, test, failed, is_known_to_fail ? kWorkToWaitAgain : times * kWorkToWait);
  if (waited.end == Waited::End::agrees) quiet = std::max(quiet, waited.quiet);
  return waited;
}

void Tester::note_pass(const TestCase& test, const TestResult& result) {
  for (const measure::Evidence& fault : result.outcome.faults)
    if (fault.hit > 0) survived.insert(fault.kind);
  if (trial.loss || !result.loses_versions()) return;
  trial.loss = Counterexample{test};
  loss = result.outcome;
  loss->facts.clear();  // it is judged by other expectations
}

/// The runs that examine the failure keep the short quiet time, unless the program has shown that it is slow.
void Tester::note_failure(TestCase test, const Waited& waited) {
  if (trial.failure) {
    const auto beyond = subject.profile->beyond;
    if (trial.failure->also.empty() && beyond != nullptr && beyond(test.faults).empty())
      trial.failure->also = test.name;
    return;
  }
  const bool may_mend = waited.result.lacking() > 0;
  if (waited.has_progress || quiet > kUsualQuiet || !may_mend) test.clients.quiet = waited.quiet;
  test.clients.budget.reset();
  trial.failure = Counterexample{.test = std::move(test),
                                 .kind = waited.result.failures.front().finding.flaw.kind,
                                 .work = waited.result.found().work};
  if (waited.runs > 0 && may_mend) trial.failure->waited = waited.quiet;
}

}  // namespace hearsay::questions
