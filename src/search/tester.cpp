#include "search/tester.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/units.hpp"
#include "checks/evaluation/flood.hpp"
#include "checks/evaluation/same_failure.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "scenario/written.hpp"
#include "search/coverage.hpp"
#include "search/releases.hpp"
#include "search/test_text.hpp"
#include "triage/target.hpp"

namespace hearsay::search {

namespace {

/// Whether `test` is the better reproducer. A fixed test is easier to understand than a generated run, and
/// shrinks faster.
bool is_simpler(const Test& test, const Test& other) { return test.is_fixed() && !other.is_fixed(); }

record::Reproducer::Urgency urgency_of(const metrics::Finding* finding, const ProgramUnderTest& program) {
  using Urgency = record::Reproducer::Urgency;
  if (finding == nullptr) return Urgency::usual;
  if (finding->tolerated) return Urgency::expected;
  if (!finding->request.empty()) return Urgency::broken;
  return expects_only_a_warning(program, finding->metric) ? Urgency::expected : Urgency::usual;
}

/// Returns advice on how to narrow the `[[known]]` entry that accepts a failure, or "" if it cannot be
/// narrowed.
std::string advice_on_entry(const verdict::Failure& bug, const Test& test) {
  const std::string own = bug.signature();
  const std::string_view lead = ". Its entry may also accept other bugs";
  const auto narrower = [&](const std::string& signature) {
    return fmt::format("{}; a narrower one is: signature = {}", lead, scenario::toml_string(signature));
  };
  if (checks::without_kinds(bug.entry) != own && bug.entry != own)
    return bug.finding.is_missing_frame() ? "" : narrower(own);
  if (bug.entry != own || !checks::names_only_a_symptom(bug.finding) || test.test.steps.empty() ||
      bug.finding.needs_a_fault == false)
    return "";
  return test.is_fixed()
             ? narrower(checks::with_kinds(own, checks::kinds_in(test.test.steps)))
             : fmt::format("{}; without it, `try` names the kinds of fault that this one needs", lead);
}

}  // namespace

bool Tester::leaves_out(const Test& test) const {
  return std::ranges::any_of(failing_kinds, [&](const checks::FaultKinds& needed) {
    return std::ranges::includes(checks::kinds_in(test.test.steps), needed);
  });
}

std::uint64_t Tester::budget_by_time(const Test& test) const {
  constexpr std::uint64_t kWorkToStart = 100'000;
  constexpr std::uint64_t kWorkOfWrite = 200;  // The work allowed for each write and node.
  const Duration rounds =
      1 + std::ranges::count(test.test.steps, scenario::Effect::settles, &testgen::TestStep::effect);
  const Duration time = test.busy_until() + kUsualDeadline + rounds * test.recovery_period();
  const std::uint64_t usual = kWorkToStart +
                              10 * work_per_second * static_cast<std::uint64_t>(time / kSecond) +
                              test.test.versions * test.test.nodes * kWorkOfWrite;
  return std::max(usual, program.file.clients.budget.value_or(0));
}

void Tester::warn(const std::string& signature, const Confirmation& run, const std::string& text,
                  bool is_headline, const std::string& brief) {
  const record::CoverageItem warning = {record::CoverageItem::Category::warning, signature};
  if (recorder.reproducer_of(warning) == nullptr) {
    const metrics::Finding* const finding = checks::finding_with(signature, run.result.run_result().findings);
    recorder.explain(warning, run.test,
                     {.text = text,
                      .scenario = toml_of(run.test, program),
                      .check = finding == nullptr ? "" : check_of(*finding),
                      .urgency = urgency_of(finding, program)});
  }
  recorder.see(warning, text, is_headline, brief);
}

/// Lost writes in a fixed test get no warning here, because the test's result line already reports them.
void Tester::warn(const Confirmation& run) {
  for (const verdict::Failure& failure : run.result.failures)
    if (failure.warns() && (!failure.is_loss || !run.test.is_fixed()))
      warn(failure.signature(), run, lead_of(run.test) + failure.text());
  for (const metrics::Finding& warning : run.result.run_result().findings_of(checks::kWarning))
    warn(checks::signature_of(warning), run, lead_of(run.test) + warning.text);
}

void Tester::note_rare_lines(const Test& test, const TestResult& result) {
  if (!test.is_early || test.test.steps.size() != 1) return;
  std::vector<std::string>& lines = rare_lines[test.test.steps.front().effect];
  for (const std::string& phrase : result.run_result().phrases)
    if (!fault_free_phrases.contains(phrase) && !std::ranges::contains(lines, phrase))
      lines.push_back(phrase);
}

/// Builds the record of a failing run from which shrinking starts. If the run was given a longer recovery
/// period, shrinking goes back to the original, short one, unless the program has shown that it recovers
/// slowly.
Counterexample Tester::counterexample_of(const verdict::Failure& bug, const Confirmation& run) const {
  const Test& test = run.test;
  Counterexample failure = {.test = test,
                            .bug = {bug.is_new() ? record::CoverageItem::Category::failure
                                                 : record::CoverageItem::Category::known_failure,
                                    confirmer.signature_of(bug, run.result)},
                            .names_a_symptom = checks::names_only_a_symptom(bug.finding),
                            .work = run.result.run_result().work,
                            .outcome = triage::bare_copy_of(run.result.outcome),
                            .finding = bug.finding,
                            .run = runs_noted};
  for (const metrics::Finding& each : run.result.run_result().findings)
    if (each.counts_as == bug.finding.counts_as) failure.finding.places.insert_range(each.places);
  if (run.waited && bug.may_recover()) {
    failure.waited = test.recovery_period();
    if (!run.waited->has_progress && confirmer.recovery_period() <= kDefaultRecoveryPeriod)
      failure.test.test.recovery_period = run.before_wait.scenario.clients.recovery_period;
  }

  if (std::ranges::contains(demands_of(program, !test.test.steps.empty()), bug.spec))
    failure.test.test.expectations.push_back(bug.expectation);
  // A flood of messages is not shrunk if its run was expensive, since each smaller run that reproduces it
  // would cost as much.
  failure.can_shrink = !checks::is_flood(bug.finding) || failure.work * kMinCandidates <= kShrinkBudget;
  if (failure.can_shrink) failure.test.test.budget.reset();
  return failure;
}

void Tester::note_failure(Counterexample failure, record::Reproducer reproducer, bool is_headline,
                          const std::string& brief) {
  recorder.see(failure.bug,
               failure.is_new() ? reproducer.text
                                : fmt::format("known ({}): {}", reproducer.why_known, reproducer.text),
               is_headline, failure.is_new() ? brief : "");
  reproducer.names_a_symptom = failure.names_a_symptom;
  const auto earlier = std::ranges::find(trial.failures, failure.bug, &Counterexample::bug);
  const bool is_first = earlier == trial.failures.end();
  is_pointless_to_continue |=
      failure.is_new() && (failure.test.test.steps.empty() || !trial.has_virtual_time);
  if (!is_first && (!is_simpler(failure.test, earlier->test) || earlier->is_examined)) return;
  Test test = failure.test;
  if (failure.waited) {
    test.test.recovery_period = *failure.waited;
    reproducer.thresholds = {
        fmt::format(R"(still fails after a wait of {}; "quiet" in [clients] sets a longer one)",
                    format_duration(*failure.waited))};
  }
  reproducer.scenario = failure.original = toml_of(test, program);
  reproducer.may_shrink = failure.is_new() && failure.can_shrink && trial.has_virtual_time;
  const record::Reproducer* const recorded = recorder.reproducer_of(failure.bug);
  failure.is_examined =
      recorded != nullptr &&
      ((!recorded->timeline.empty() && !recorded->thresholds.empty()) || !recorded->same_as.empty());
  if (!failure.is_examined) recorder.explain(failure.bug, test, std::move(reproducer));
  if (is_first)
    trial.failures.push_back(std::move(failure));
  else
    *earlier = std::move(failure);
}

/// If `--from` names an old release, the text of the first failure also says whether the old and the new
/// release each pass the test alone.
bool Tester::note_bugs(const Confirmation& run) {
  const Test& test = run.test;
  std::vector<verdict::Failure> bugs = run.result.bugs;
  std::erase_if(bugs, [&](const verdict::Failure& bug) {
    return bug.may_recover() && bug.is_new() && !confirmer.has_seen(bug, run.result) &&
           run.end != Confirmation::End::fails;
  });
  ++runs_noted;
  const bool are_all_old =
      std::ranges::all_of(bugs, [&](const auto& bug) { return confirmer.has_seen(bug, run.result); });
  for (const verdict::Failure& bug : bugs) {
    Counterexample failure = counterexample_of(bug, run);
    record::Reproducer reproducer = {
        .kind = bug.is_loss && bug.finding.has_untested_attribution ? "" : bug.finding.kind.name,
        .text = lead_of(test) + what_failed(bug, run.result),
        .why_known = bug.is_new() ? "" : program.file.search.known.at(bug.entry)};
    reproducer.check = check_of(bug.finding);
    std::string brief = lead_of(test) + failure_in_brief(bug, run.result);
    const bool is_first = !confirmer.has_seen(bug, run.result);
    if (is_first) {
      if (!program.from.empty() && trial.failures.empty()) {
        const std::string alone = "; " + how_each_does_alone(runner, program, test);
        reproducer.text += alone;
        brief += alone;
      }
      if (!bug.is_new()) reproducer.text += advice_on_entry(bug, test);
      confirmer.remember(bug);
    }
    if (!bug.is_new()) recorder.facts().counts[{record::CoverageItem::Category::entry, bug.entry}] = 1;
    note_failure(std::move(failure), std::move(reproducer),
                 test.is_fixed() && (is_first || (are_all_old && &bug == &bugs.front())), brief);
  }
  return std::ranges::any_of(bugs, &verdict::Failure::is_new);
}

}  // namespace hearsay::search
