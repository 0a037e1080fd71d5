#include "search/confirm.hpp"

#include <algorithm>
#include <utility>

#include "checks/evaluation/same_failure.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/wait_extension.hpp"
#include "harness/follow_ups.hpp"

namespace hearsay::search {
namespace {

namespace follow_ups = harness::follow_ups;
using scenario::RunEnding;

bool has_lasting_failure(const TestResult& result) {
  return std::ranges::any_of(result.bugs,
                             [](const verdict::Failure& bug) { return bug.is_new() && !bug.may_recover(); });
}

/// If the run itself kept waiting beyond its recovery period, returns how long it waited.
std::optional<metrics::ExtendedWait> overtime_in(const TestResult& result) {
  return result.missing() == 0 ? result.run_result().waits.needed : result.run_result().waits.outlasted;
}

/// Sets the test's recovery period to the longest that its rounds or control runs needed. Plain `hearsay run`
/// does not extend its waits, and could not reproduce the result otherwise.
void apply_needed_recovery_period(Confirmation& run) {
  const metrics::RecoveryWaits& waits = run.result.run_result().waits;
  const Duration needed =
      std::max({run.waited ? run.waited->recovery_period : 0,
                waits.needed ? waits.needed->recovery_period : 0, waits.longest_control_wait});
  if (needed <= run.test.recovery_period()) return;
  run.test.test.recovery_period = needed;
  run.test.test.budget.reset();
}

}  // namespace

std::optional<Confirmation> Confirmer::confirm(const Test& test, TestResult first,
                                               std::optional<RunEnding> early) {
  std::optional<TestResult> result = std::move(first);
  if (const metrics::RecoveryWaits& waits = result->run_result().waits;
      (waits.is_short || waits.has_short_round) && has_unrecorded_bug(*result)) {
    std::optional<TestResult> full = run(test, follow_ups::full_ending(scenario_for(test)));
    // The first run cut short the wait after a round. With full waits the later rounds happen at other times,
    // so the repeated run may miss a permanent failure, such as a crash. The first run's permanent failures
    // then still count.
    if (waits.has_short_round && has_lasting_failure(*result) && full && !has_unrecorded_bug(*full)) {
      std::erase_if(result->bugs, [](const verdict::Failure& bug) { return bug.may_recover(); });
    } else {
      early.reset();
      result = std::move(full);
    }
  }
  if (result && !are_hangs_confirmed(test, scenario_for(test, early), *result))
    result = runner_.interrupted() ? std::nullopt : run(test, scenario_for(test));
  if (!result) return {};

  Confirmation confirmed = {Confirmation::End::passes, test, *result, *result, overtime_in(*result)};
  learn(confirmed.result);
  if (needs_longer_wait(confirmed)) {
    wait_longer(confirmed);
    learn(confirmed.result);
    if (confirmed.waited && confirmed.result.missing() == 0)
      learn_slowness(confirmed.waited->recovery_period);
  }
  confirmed.end = end_of(confirmed);
  apply_needed_recovery_period(confirmed);
  return confirmed;
}

Confirmation::End Confirmer::end_of(const Confirmation& run) const {
  using End = Confirmation::End;
  if (!run.result.fails()) return End::passes;
  // A permanent failure cannot clear up with a longer recovery period, and a run in real time never gets one.
  // So both fail as they are.
  if (run.result.missing() == 0 || run.result.outcome.lag) return End::fails;
  if (run.waited && !run.waited->is_progressing && !runner_.interrupted()) return End::fails;
  if (has_lasting_failure(run.result)) return End::not_awaited;
  if (run.waited && run.waited->has_progress) return End::still_recovering;
  // The cluster might have recovered, but a longer recovery period was too expensive to try. A fixed test
  // then fails, and any other run gets no verdict.
  return run.test.is_fixed() ? End::fails : End::not_awaited;
}

// ---- Runs.

/// Only a run of servers may extend its own recovery period. For a program that speaks Maelstrom's protocol,
/// a read may itself repair the state, so each longer period needs a separate run.
scenario::RunLimits Confirmer::limits_for(const Test& test, std::optional<RunEnding> early) const {
  const bool is_server = program_.server().has_value();
  scenario::RunLimits limits = {.name = !test.is_fixed()          ? "generated"
                                        : test.test.steps.empty() ? "calm_test"
                                                                  : "fixed_test",
                                .follow_up_level = test.is_fixed() ? scenario::FollowUpLevel::causes
                                                                   : scenario::FollowUpLevel::signatures,
                                .may_extend_wait = is_server,
                                .longest_wait = is_server ? learned_.longest_wait : 0,
                                .has_short_hangs = has_short_hangs(),
                                .ending = early.value_or(RunEnding::full),
                                .ends_at_failure = early.has_value(),
                                .writes_after_loss = false,
                                .checks_overlapping_actions = true};
  if (early == RunEnding::brief_unless_new_finding) limits.concluded = learned_.concluded;
  if (early) limits.seen = learned_.seen;
  if (!test.is_fixed()) limits.confirmed_causes = learned_.confirmed_causes;
  return limits;
}

scenario::Scenario Confirmer::scenario_for(const Test& test, std::optional<RunEnding> early) const {
  scenario::Scenario scenario = scenario_of(test, program_);
  scenario.plan.limits = limits_for(test, early);
  return scenario;
}

std::optional<TestResult> Confirmer::run(const Test& test, scenario::Scenario scenario) {
  runner::RunWatcher watch;
  const runner::Runs made = runner_.run({std::move(scenario)}, watch);
  last_refusal_.clear();
  const metrics::Outcome* const outcome = runner::outcome_unless_refused(made, &last_refusal_);
  return outcome == nullptr ? std::nullopt : std::optional(TestResult(test, program_, *outcome));
}

std::optional<Confirmation> Confirmer::test(const Test& test, std::optional<RunEnding> early) {
  std::optional<TestResult> first = run(test, scenario_for(test, early));
  return first ? confirm(test, *std::move(first), early) : std::nullopt;
}

// ---- Hangs.

/// Reruns each unconfirmed hang with the full timeout, and returns whether all of them recur.
bool Confirmer::are_hangs_confirmed(const Test& test, const scenario::Scenario& scenario,
                                    const TestResult& result) {
  for (const verdict::Failure& bug : result.bugs) {
    if (!has_short_hangs() || !bug.is_hang() || confirmed_hangs_.contains(bug.signature())) continue;
    runner::ProgressLine line(listener_);
    line.say_now(test.name + ": confirming a hang");
    const std::optional<TestResult> again = run(test, follow_ups::confirm_hang(scenario, bug.finding.node));
    const auto is_same = [&bug](const metrics::Finding& each) {
      return checks::is_same_event(each, bug.finding);
    };
    if (!again || std::ranges::none_of(again->run_result().findings, is_same)) {
      computes_long_ = true;
      return false;
    }
    confirmed_hangs_.insert(bug.signature());
  }
  return true;
}

// ---- Repeating a run with a longer recovery period.

bool Confirmer::has_unrecorded_bug(const TestResult& result) const {
  return !std::ranges::all_of(result.bugs,
                              [&](const verdict::Failure& bug) { return has_seen(bug, result); });
}

bool Confirmer::needs_longer_wait(const Confirmation& run) const {
  return !run.waited && run.result.missing() > 0 && !run.result.outcome.lag &&
         (keeps_going_ || !has_lasting_failure(run.result)) &&
         (run.test.is_fixed() || has_unrecorded_bug(run.result));
}

/// Runs the test again with the growing recovery periods that `checks::WaitExtension` chooses.
void Confirmer::wait_longer(Confirmation& confirmed) {
  runner::ProgressLine line(listener_);
  line.say(confirmed.test.name + ": waiting longer");
  Test test = confirmed.test;
  checks::WaitExtension extension(
      test.busy_until(),
      {test.recovery_period(), confirmed.result.run_result().work, confirmed.result.missing()},
      learned_.longest_wait, checks::longest_extension_for(confirmed.result.scenario.faults));
  if (!program_.server()) test.test.is_timed = false;
  test.test.budget = extension.budget();
  const auto run_with = [&](Duration recovery_period) {
    test.test.recovery_period = recovery_period;
    const auto follow_up = [&] { return follow_ups::longer_wait(scenario_for(test)); };
    std::optional<TestResult> result = run(test, follow_up());
    if (result && !are_hangs_confirmed(test, follow_up(), *result)) result = run(test, follow_up());
    return result && !result->run_result().cut_short ? result : std::nullopt;
  };

  while (const std::optional<Duration> recovery_period = extension.next()) {
    std::optional<TestResult> result = run_with(*recovery_period);
    if (!result) break;
    extension.note({*recovery_period, result->run_result().work, result->missing()});
    confirmed.result = *std::move(result);
    confirmed.waited = extension.overtime();
  }
  if (!confirmed.waited || confirmed.result.fails()) return;

  // The cluster has recovered. Find the time that it needs, within a factor of two.
  for (metrics::ExtendedWait& waited = *confirmed.waited; 2 * waited.too_short < waited.recovery_period;) {
    const Duration recovery_period = 2 * waited.too_short;
    const std::optional<TestResult> result = run_with(recovery_period);
    if (!result) break;
    (result->missing() > 0 ? waited.too_short : waited.recovery_period) = recovery_period;
  }
}

// ---- What the search learns.

void Confirmer::learn(const TestResult& result) {
  const metrics::ProgramResult& run_result = result.run_result();
  for (const auto& [stem, after] : run_result.waits.recovered_after)
    recovered_after_[stem] = std::max(recovered_after_[stem], after);
  if (run_result.waits.needed) learn_slowness(run_result.waits.needed->recovery_period);
  learn_slowness(run_result.waits.longest_control_wait);
  learned_.confirmed_causes.insert_range(run_result.confirmed_causes);
  learned_.concluded.insert_range(run_result.concluded);
}

/// Records that the program needed this long to recover, so that later runs wait longer before they fail.
void Confirmer::learn_slowness(Duration needed) {
  raise_recovery_period(needed);
  learned_.longest_wait = std::max(learned_.longest_wait, needed);
}

void Confirmer::remember(const verdict::Failure& bug) {
  const std::string stem = checks::stem_of(bug.finding);
  seen_.emplace(bug.signature(), bug.is_new());
  learned_.seen.try_emplace(bug.signature(), min_persistence(stem));
  // A run reports a crash without its stack frame, which only a follow-up run adds to the signature. So also
  // remember the signature without the frame (`stem`), by which later runs recognize the crash.
  if (bug.finding.exit) learned_.seen.try_emplace(stem, 0);
}

void Confirmer::remember_kinds(const std::string& signature) {
  seen_.erase({std::string(checks::without_kinds(signature)), true});
  with_kinds_.push_back(signature);
}

std::string Confirmer::signature_of(const verdict::Failure& bug, const TestResult& result) const {
  const std::string own = bug.signature();
  if (!bug.is_new()) return checks::without_kinds(bug.entry) == own ? bug.entry : own;
  const auto found = std::ranges::find_if(with_kinds_, [&](const std::string& each) {
    return checks::without_kinds(each) == own &&
           std::ranges::includes(checks::kinds_in(result.scenario.faults), checks::kinds_named_by(each));
  });
  return found == with_kinds_.end() ? own : *found;
}

bool Confirmer::has_seen(const verdict::Failure& bug, const TestResult& result) const {
  return seen_.contains({bug.signature(), bug.is_new()}) ||
         (bug.is_new() && signature_of(bug, result) != bug.signature());
}

/// Returns how long a failure that was seen before must last in a later run to count as a recurrence. `stem`
/// is its signature without the parts that follow-up runs add.
Duration Confirmer::min_persistence(const std::string& stem) const {
  return recovered_after_.contains(stem) ? triage::min_persistence_after(recovered_after_.at(stem))
                                         : triage::kMinPersistence;
}

triage::ShrinkHints Confirmer::hints_for(const metrics::Finding& finding) const {
  triage::ShrinkHints hints = {.min_persistence = min_persistence(checks::stem_of(finding)),
                               .has_short_hangs = has_short_hangs(),
                               .computes_long = computes_long_};
  for (const auto& [signature, is_new] : seen_) hints.seen.insert(signature);
  for (const std::string& signature : with_kinds_) hints.seen.emplace(checks::without_kinds(signature));
  return hints;
}

}  // namespace hearsay::search
