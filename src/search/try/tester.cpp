#include "search/try/tester.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/shown.hpp"
#include "faults/kinds.hpp"
#include "programs/checks/flaws.hpp"
#include "programs/checks/signature.hpp"
#include "search/try/profile.hpp"
#include "search/try/releases.hpp"
#include "search/try/row_text.hpp"

namespace hearsay::questions {

std::vector<scenario::Scenario> Tester::scenarios_of(const std::vector<Row>& rows) const {
  std::vector<scenario::Scenario> scenarios;
  scenarios.reserve(rows.size());
  for (const Row& row : rows)  // the run that waits longer verifies the causes
    scenarios.emplace_back(scenario_of(row, subject)).programs.haste.trusts_causes = true;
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
  trial.reached.add(row, result);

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
    if (std::ranges::count(trial.failures, signature, &Counterexample::entry) == 0 &&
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
  const auto ends_trial = [this](const verdict::Failure& bug) {
    return bug.is_new() && !may_mend(bug) && !plan.keeps_going;
  };
  if (failed.lacking() == 0 || !trial.has_virtual_time || std::ranges::any_of(failed.bugs, ends_trial))
    return Waited::not_at_all(row, failed);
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

bool Tester::has_seen(const verdict::Failure& bug) const {
  return std::ranges::count(trial.failures, bug.signature(), &Counterexample::signature) > 0;
}

/// The runs that examine a failure keep the short quiet time, unless the program has shown that it is slow.
Counterexample Tester::counterexample_of(const verdict::Failure& bug, const Row& row,
                                         const Waited& waited) const {
  Counterexample failure = {.row = row,
                            .signature = bug.signature(),
                            .kind = bug.finding.flaw.kind,
                            .text = lead_of(row) + what_failed(bug, waited.result),
                            .why_known = bug.is_new() ? "" : subject.file.search.known.at(bug.entry),
                            .entry = bug.entry,
                            .names_a_symptom = checks::names_only_a_symptom(bug.finding),
                            .work = waited.result.found().work};
  if (waited.runs > 0 && (waited.has_progress || quiet > kUsualQuiet || !may_mend(bug)))
    failure.row.test.quiet = waited.quiet;
  if (waited.runs > 0 && may_mend(bug)) failure.waited = waited.quiet;
  failure.row.test.budget.reset();
  return failure;
}

/// With two releases, the first failure says how each does alone.
bool Tester::note_bugs(const Row& row, const Waited& waited) {
  std::vector<verdict::Failure> bugs = waited.result.bugs;
  const bool has_waited = waited.end == Waited::End::fails || !trial.has_virtual_time;
  std::erase_if(bugs, [&](const verdict::Failure& bug) {
    return may_mend(bug) && bug.is_new() && !has_seen(bug) && !has_waited;
  });
  const auto beyond = subject.profile().beyond;
  if (Counterexample* const first = trial.first_new(); first != nullptr && waited.result.fails() &&
                                                       first->also.empty() && beyond != nullptr &&
                                                       beyond(row.test.steps).empty())
    first->also = row.name;
  bool must_tell =
      row.name != kSearch && std::ranges::all_of(bugs, [this](const auto& bug) { return has_seen(bug); });
  for (const verdict::Failure& bug : bugs) {
    Counterexample failure = counterexample_of(bug, row, waited);
    const auto earlier = std::ranges::find(trial.failures, failure.signature, &Counterexample::signature);
    if (earlier != trial.failures.end()) {
      ++earlier->count;
      if (!std::exchange(must_tell, false)) continue;
    } else {
      if (!subject.from.empty() && trial.failures.empty())
        failure.text += "; " + how_each_does_alone(runner, subject, row);
      if (!failure.is_new() && failure.entry != failure.signature && !bug.finding.lacks_frame())
        failure.text +=
            fmt::format(". Its entry may also accept other bugs; a narrower one is: signature = {}",
                        scenario::toml_string(failure.signature));
      trial.failures.push_back(failure);
      listener.failed(trial);
    }
    tell(failure.is_new() ? TryLine::Kind::failed : TryLine::Kind::warning, row.name,
         failure.is_new() ? failure.text : fmt::format("known ({}): {}", failure.why_known, failure.text),
         failure.signature);
  }
  return std::ranges::any_of(bugs, &verdict::Failure::is_new);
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
