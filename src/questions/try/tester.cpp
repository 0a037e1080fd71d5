#include "questions/try/tester.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/shown.hpp"
#include "checks/flaws.hpp"
#include "checks/signature.hpp"
#include "faults/kinds.hpp"
#include "questions/try/profile.hpp"
#include "questions/try/releases.hpp"
#include "questions/try/row_text.hpp"

namespace hearsay::questions {

std::vector<scenario::Scenario> Tester::scenarios_of(const std::vector<Row>& rows) const {
  std::vector<scenario::Scenario> scenarios;
  scenarios.reserve(rows.size());
  for (const Row& row : rows)  // the run that waits longer verifies the causes
    scenarios.emplace_back(scenario_of(row, subject)).programs.verifies_causes = false;
  return scenarios;
}

std::uint64_t Tester::budget_by_time(const Row& row) const {
  constexpr std::uint64_t kWorkToStart = 100'000;
  constexpr std::uint64_t kWorkOfWrite = 200;  // steps for each version and node
  const Duration rounds =
      1 + std::ranges::count(row.test.steps, scenario::Effect::settles, &search::Step::effect);
  const Duration time = row.busy_until() + kUsualDeadline + rounds * row.quiet();
  return kWorkToStart + 10 * work_of_second * static_cast<std::uint64_t>(time / kSecond) +
         row.test.versions * row.test.nodes * kWorkOfWrite;
}

void Tester::tell(TryLine::Kind kind, std::string_view name, const std::string& text,
                  const std::string& signature) const {
  if (!runner.interrupted()) listener.found({kind, std::string(name), text, signature});
}

/// The row itself tells of lost versions.
void Tester::warn(const Row& row, const TestResult& result) {
  for (const auto& [message, has_held] : result.found().sometimes) sometimes[message] |= has_held;
  for (const measure::Evidence& fault : result.outcome.faults)
    if (fault.hit > 0 && faults::kind_named(fault.kind).known.effect != scenario::Effect::settles)
      trial.faults.insert(fault.kind);
  std::set<std::string> counted;
  const auto count = [&](const std::string& signature, const std::string& text) {
    if (counted.insert(signature).second && ++trial.warnings[signature] == 1)
      tell(TryLine::Kind::warning, row.name, lead_of(row) + text, signature);
  };
  for (const verdict::Failure& failure : result.failures)
    if (failure.warns() && !failure.is_loss) count(failure.signature(), failure.text());
  for (const measure::Finding& warning : result.found().findings_of(checks::kWarning))
    count(checks::signature_of(warning), warning.text);
}

void Tester::tell_what_never_came() const {
  for (const auto& [signature, why] : subject.file.search.known)
    if (std::ranges::count(trial.failures, signature, &Counterexample::signature) == 0 &&
        !trial.warnings.contains(signature))
      tell(TryLine::Kind::warning, "known",
           fmt::format("no run showed {}, so this entry of [[known]] may be out of date",
                       hearsay::shown(signature)));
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

Waited Tester::wait_for(const Row& row, const TestResult& failed) {
  constexpr std::uint64_t kWorkToWait = 80'000;  // steps: some seconds of a Python program
  runner::ProgressLine line(listener);
  line.say(row.name + ": waiting longer");
  Waited waited = wait_longer(runner, subject, row, failed,
                              must_stop() && quiet == kUsualQuiet ? kWorkToWaitAgain : kWorkToWait);
  if (waited.end == Waited::End::agrees) quiet = std::max(quiet, waited.quiet);
  return waited;
}

void Tester::note_pass(const Row& row, const TestResult& result) {
  for (const measure::Evidence& fault : result.outcome.faults)
    if (fault.hit > 0) survived.insert(fault.kind);
  if (!trial.loss && result.loses_versions())
    trial.loss.emplace(Counterexample{row}).work = result.found().work;
}

void Tester::note_rare_lines(const Row& row, const TestResult& result) {
  if (row.test.steps.size() != 1) return;
  std::vector<std::string>& lines = rare_lines[row.test.steps.front().effect];
  for (const std::string& phrase : result.found().phrases)
    if (!calm_phrases.contains(phrase) && std::ranges::count(lines, phrase) == 0) lines.push_back(phrase);
}

bool Tester::is_old(const TestResult& result) const {
  return std::ranges::all_of(result.bugs(), [this](const verdict::Failure& bug) {
    return std::ranges::count(trial.failures, bug.signature(), &Counterexample::signature) > 0;
  });
}

/// The runs that examine a failure keep the short quiet time, unless the program has shown that it is slow.
/// With two releases, the first failure says how each does alone.
void Tester::note_failure(const Row& row, const Waited& waited) {
  const auto beyond = subject.profile().beyond;
  if (Counterexample* const first = trial.first_new();
      first != nullptr && first->also.empty() && beyond != nullptr && beyond(row.test.steps).empty())
    first->also = row.name;
  const bool may_mend = waited.result.lacking() > 0;
  bool must_tell = row.name != kSearch && is_old(waited.result);
  for (const verdict::Failure& bug : waited.result.bugs()) {
    const auto known = subject.file.search.known.find(bug.signature());
    Counterexample failure = {row, bug.signature(), bug.finding.flaw.kind,
                              lead_of(row) + what_failed(bug, waited.result),
                              known == subject.file.search.known.end() ? "" : known->second};
    const auto earlier = std::ranges::find(trial.failures, failure.signature, &Counterexample::signature);
    if (earlier != trial.failures.end()) ++earlier->count;
    if (earlier != trial.failures.end() && !std::exchange(must_tell, false)) continue;
    if (!subject.from.empty() && trial.failures.empty())
      failure.text += "; " + how_each_does_alone(runner, subject, row);
    if (earlier == trial.failures.end()) {
      if (waited.runs > 0 && (waited.has_progress || quiet > kUsualQuiet || !may_mend))
        failure.row.test.quiet = waited.quiet;
      if (waited.runs > 0 && may_mend) failure.waited = waited.quiet;
      failure.row.test.budget.reset();
      failure.work = waited.result.found().work;
      trial.failures.push_back(failure);
      listener.failed(trial);
    }
    tell(failure.is_new() ? TryLine::Kind::failed : TryLine::Kind::warning, row.name,
         failure.is_new() ? failure.text : fmt::format("known ({}): {}", failure.why_known, failure.text),
         failure.signature);
  }
}

void Tester::examine_new_failures() {
  for (Counterexample& failure : trial.failures)
    if (failure.is_new() && !failure.is_examined && (plan.keeps_going || &failure == trial.first_new()) &&
        !runner.interrupted()) {
      failure.can_shrink &= trial.has_virtual_time;
      examine(runner, subject, failure, listener, plan.keeps_going ? kToExamine / 4 : kToExamine);
    }
}

}  // namespace hearsay::questions
