#include "search/confirm.hpp"

#include <algorithm>
#include <utility>

#include "checks/judging/same_failure.hpp"
#include "checks/judging/signature.hpp"
#include "checks/wait_extension.hpp"

namespace hearsay::search {
namespace {

bool has_lasting_failure(const TestResult& result) {
  return std::ranges::any_of(result.bugs,
                             [](const verdict::Failure& bug) { return bug.is_new() && !bug.may_mend(); });
}

/// Returns the longer wait that a run has made by itself.
std::optional<metrics::ExtendedWait> overtime_in(const TestResult& result) {
  return result.lacking() == 0 ? result.found().waits.needed : result.found().waits.outlasted;
}

/// Plain `run` has no patience, so the row gets the longest wait of its rounds and of its control runs.
void give_needed_quiet(Confirmation& run) {
  const metrics::RecoveryWaits& waits = run.result.found().waits;
  const Duration needed = std::max(
      {run.waited ? run.waited->quiet : 0, waits.needed ? waits.needed->quiet : 0, waits.of_controls});
  if (needed <= run.test.quiet()) return;
  run.test.test.quiet = needed;
  run.test.test.budget.reset();
}

}  // namespace

std::optional<Confirmation> Confirmer::confirm(const Test& test, RunRequest request, TestResult first) {
  std::optional<TestResult> result = std::move(first);
  if (const metrics::RecoveryWaits& waits = result->found().waits;
      (waits.is_short || waits.has_short_round) && has_news(*result)) {
    std::optional<TestResult> full = run(test, request_for(Purpose::full_ending));
    // Full waits shift the later rounds. A crash that they then miss has still happened.
    if (waits.has_short_round && has_lasting_failure(*result) && full && !has_news(*full)) {
      std::erase_if(result->bugs, [](const verdict::Failure& bug) { return bug.may_mend(); });
    } else {
      request = request_for(Purpose::full_ending);
      result = std::move(full);
    }
  }
  if (result) result = with_true_hangs(test, request, *std::move(result));
  if (!result) return {};

  Confirmation confirmed = {Confirmation::End::passes, test, *result, *result, overtime_in(*result)};
  learn(confirmed.result);
  if (needs_longer_wait(confirmed)) {
    wait_longer(request, confirmed);
    learn(confirmed.result);
    if (confirmed.waited && confirmed.result.lacking() == 0) learn_slowness(confirmed.waited->quiet);
  }
  confirmed.end = end_of(confirmed);
  give_needed_quiet(confirmed);
  return confirmed;
}

Confirmation::End Confirmer::end_of(const Confirmation& run) const {
  using End = Confirmation::End;
  if (!run.result.fails()) return End::passes;
  if (run.result.lacking() == 0 || run.result.outcome.lag)
    return End::fails;  // Real time has no longer wait.
  if (run.waited && !run.waited->is_progressing && !runner_.interrupted()) return End::fails;
  if (has_lasting_failure(run.result)) return End::not_awaited;
  if (run.waited && run.waited->has_progress) return End::still_mending;
  // A wait that costs too much fails a fixed test, and leaves any other run without a verdict.
  return run.test.is_fixed() ? End::fails : End::not_awaited;
}

// ---- Runs.

RunRequest Confirmer::request_for(Purpose purpose, harness::RunEnding ending) const {
  return {.purpose = purpose, .ending = ending, .has_short_hangs = program_.server() && !computes_long_};
}

std::optional<TestResult> Confirmer::run(const Test& test, const RunRequest& request,
                                         const std::optional<RunRequest>& follow_up) {
  runner::Job job = {harness::prepare(scenario_of(test, program_), request)};
  if (follow_up) job.scenario = harness::prepare(std::move(job.scenario), *follow_up);
  SearchMemory::Loan loan(memory_);
  const runner::Runs made = runner_.run(job, loan);
  last_refusal_.clear();
  const metrics::Outcome* const outcome = runner::outcome_unless_refused(made, &last_refusal_);
  return outcome == nullptr ? std::nullopt : std::optional(TestResult(test, program_, *outcome));
}

std::optional<Confirmation> Confirmer::test(const Test& test, Purpose purpose) {
  std::optional<TestResult> first = run(test, request_for(purpose));
  return first ? confirm(test, request_for(purpose), *std::move(first)) : std::nullopt;
}

// ---- Hangs.

/// If it has to run the row again, `request` becomes that of the new run.
std::optional<TestResult> Confirmer::with_true_hangs(const Test& test, RunRequest& request,
                                                     TestResult result) {
  if (are_hangs_true(test, request, result)) return result;
  request = request_for(request.purpose == Purpose::generated ? Purpose::full_ending : request.purpose);
  return runner_.interrupted() ? std::nullopt : run(test, request);
}

bool Confirmer::are_hangs_true(const Test& test, const RunRequest& request, const TestResult& result) {
  for (const verdict::Failure& bug : result.bugs) {
    if (!request.has_short_hangs || !bug.is_hang() || true_hangs_.contains(bug.signature())) continue;
    runner::ProgressLine line(listener_);
    line.say_now(test.name + ": confirming a hang");
    const std::optional<TestResult> again =
        run(test, request, RunRequest{.purpose = Purpose::confirm_hang, .hung_node = bug.finding.node});
    const auto is_same = [&bug](const metrics::Finding& each) {
      return checks::is_same_event(each, bug.finding);
    };
    if (!again || std::ranges::none_of(again->found().findings, is_same)) {
      computes_long_ = true;
      return false;
    }
    true_hangs_.insert(bug.signature());
  }
  return true;
}

// ---- The longer wait.

bool Confirmer::has_news(const TestResult& result) const {
  return !std::ranges::all_of(result.bugs, [this](const verdict::Failure& bug) { return has_seen(bug); });
}

bool Confirmer::needs_longer_wait(const Confirmation& run) const {
  return !run.waited && run.result.lacking() > 0 && !run.result.outcome.lag &&
         (keeps_going_ || !has_lasting_failure(run.result)) && (run.test.is_fixed() || has_news(run.result));
}

/// Runs the row again with the quiet times of checks::WaitExtension.
void Confirmer::wait_longer(const RunRequest& request, Confirmation& confirmed) {
  runner::ProgressLine line(listener_);
  line.say(confirmed.test.name + ": waiting longer");
  Test test = confirmed.test;
  SearchMemory::Loan loan(memory_);
  checks::WaitExtension extension(test.busy_until(),
                                  {test.quiet(), confirmed.result.found().work, confirmed.result.lacking()},
                                  harness::kWorkOfPatience, checks::longest_wait_in(loan));
  if (!program_.server()) test.test.is_timed = false;
  test.test.budget = extension.budget();
  const auto run_with = [&](Duration quiet) {
    test.test.quiet = quiet;
    std::optional<TestResult> result = run(test, request, request_for(Purpose::longer_wait));
    if (result && !are_hangs_true(test, request_for(Purpose::longer_wait), *result))
      result = run(test, request, request_for(Purpose::longer_wait));
    return result && !result->found().cut_short ? result : std::nullopt;
  };

  while (const std::optional<Duration> quiet = extension.next()) {
    std::optional<TestResult> result = run_with(*quiet);
    if (!result) break;
    extension.note({*quiet, result->found().work, result->lacking()});
    confirmed.result = *std::move(result);
    confirmed.waited = extension.overtime();
  }
  if (!confirmed.waited || confirmed.result.fails()) return;

  // It finds the time that the cluster needs, within a factor of two.
  for (metrics::ExtendedWait& waited = *confirmed.waited; 2 * waited.too_short < waited.quiet;) {
    const Duration quiet = 2 * waited.too_short;
    const std::optional<TestResult> result = run_with(quiet);
    if (!result) break;
    (result->lacking() > 0 ? waited.too_short : waited.quiet) = quiet;
  }
}

// ---- The hints.

void Confirmer::learn(const TestResult& result) {
  const metrics::ProgramResult& found = result.found();
  for (const auto& [stem, after] : found.waits.mended_after)
    mended_after_[stem] = std::max(mended_after_[stem], after);
  if (found.waits.needed) learn_slowness(found.waits.needed->quiet);
  learn_slowness(found.waits.of_controls);
  for (const std::string& each : found.upheld) memory_.add({metrics::SearchHint::Category::excuse, each});
  for (const std::string& each : found.refuted) memory_.add({metrics::SearchHint::Category::no_excuse, each});
  for (const std::string& each : found.concluded) memory_.add({metrics::SearchHint::Category::ending, each});
}

/// Later runs then wait longer before they fail.
void Confirmer::learn_slowness(Duration needed) {
  raise_quiet(needed);
  if (needed > longest_wait_)
    memory_.add({metrics::SearchHint::Category::slowness, "", std::exchange(longest_wait_, needed)}, needed);
}

void Confirmer::remember(const verdict::Failure& bug) {
  const std::string stem = checks::stem_of(bug.finding);
  seen_.emplace(bug.signature(), bug.is_new());
  memory_.add({metrics::SearchHint::Category::failure, bug.signature()}, to_show(stem));
  if (bug.finding.exit)
    memory_.add({metrics::SearchHint::Category::failure, stem});  // until its stack is known
}

/// How long a failure with this stem of a signature must last to count again.
Duration Confirmer::to_show(const std::string& stem) const {
  return mended_after_.contains(stem) ? triage::to_show_again(mended_after_.at(stem)) : triage::kToShowAgain;
}

triage::ShrinkHints Confirmer::hints_for(const metrics::Finding& finding) const {
  triage::ShrinkHints hints = {.to_show = to_show(checks::stem_of(finding)),
                               .has_short_hangs = request_for(Purpose::candidate).has_short_hangs,
                               .computes_long = computes_long_};
  for (const auto& [signature, is_new] : seen_) hints.seen.insert(signature);
  return hints;
}

}  // namespace hearsay::search
