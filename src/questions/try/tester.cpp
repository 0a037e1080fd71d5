#include "questions/try/tester.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/units.hpp"
#include "programs/checks/flaws.hpp"
#include "programs/checks/signature.hpp"
#include "questions/shrink/target.hpp"
#include "questions/try/coverage.hpp"
#include "questions/try/profile.hpp"
#include "questions/try/releases.hpp"
#include "questions/try/row_text.hpp"
#include "scenario/written.hpp"

namespace hearsay::questions {

namespace {

constexpr std::uint64_t kWorkToWait = 80'000;  // steps: some seconds of a Python program

/// A fixed row explains more than a drawn run, and shrinks sooner.
bool is_simpler(const Row& row, const Row& other) { return row.is_fixed() && !other.is_fixed(); }

record::Item item_of(const verdict::Failure& bug) {
  return {bug.is_new() ? record::Item::Of::failure : record::Item::Of::known_failure, bug.signature()};
}

}  // namespace

/// Other programs than servers wait longer in further runs, and those verify the causes.
scenario::Haste Tester::haste() const {
  return subject.server() ? scenario::Haste{.is_in_search = true,
                                            .has_short_hangs = !computes_long,
                                            .patience = kWorkToWait}
                          : scenario::Haste{.is_in_search = true, .trusts_causes = true};
}

std::optional<TestResult> Tester::run(const Row& row) {
  scenario::Haste own = haste();
  own.defers_blame = subject.server() && !row.is_fixed();
  Memory::Loan loan(memory);
  std::optional<TestResult> result = run_row(runner, subject, row, own, loan);
  return result ? with_true_hangs(row, own, *std::move(result)) : std::nullopt;
}

bool Tester::are_hangs_true(const Row& row, const scenario::Haste& haste, const TestResult& result) {
  for (const verdict::Failure& bug : result.bugs) {
    if (!haste.has_short_hangs || !bug.is_hang() || true_hangs.contains(bug.signature())) continue;
    runner::ProgressLine line(listener);
    line.say_now(row.name + ": confirming a hang");
    scenario::Haste patient = haste;
    patient.trusts_causes = true;
    patient.confirms_hang_of = bug.finding.node;
    Memory::Loan loan(memory);
    const std::optional<TestResult> again = run_row(runner, subject, row, patient, loan);
    const auto is_same = [&bug](const measure::Finding& each) {
      return each.flaw.kind == bug.finding.flaw.kind && each.node == bug.finding.node &&
             each.at == bug.finding.at;
    };
    if (!again || std::ranges::none_of(again->found().findings, is_same)) {
      computes_long = true;
      return false;
    }
    true_hangs.insert(bug.signature());
  }
  return true;
}

std::optional<TestResult> Tester::with_true_hangs(const Row& row, const scenario::Haste& haste,
                                                  TestResult result) {
  if (are_hangs_true(row, haste, result)) return result;
  return runner.interrupted() ? std::nullopt : run(row);
}

void Tester::learn(const TestResult& result) {
  const measure::Waits& waits = result.found().waits;
  for (const auto& [stem, after] : waits.mended_after)
    mended_after[stem] = std::max(mended_after[stem], after);
  if (waits.needed) learn_slowness(waits.needed->quiet);
  for (const std::string& each : result.found().upheld) memory.add({measure::Lesson::Of::excuse, each});
  for (const std::string& each : result.found().refuted) memory.add({measure::Lesson::Of::no_excuse, each});
  for (const std::string& each : result.found().concluded) memory.add({measure::Lesson::Of::ending, each});
}

void Tester::learn_slowness(Duration needed) {
  quiet = std::max(quiet, needed);
  if (needed > longest_wait)
    memory.add({measure::Lesson::Of::slowness, "", std::exchange(longest_wait, needed)}, needed);
}

Duration Tester::to_show(const std::string& stem) const {
  return mended_after.contains(stem) ? to_show_again(mended_after.at(stem)) : kToShowAgain;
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

void Tester::warn(const std::string& signature, const Row& row, const std::string& text, bool is_headline) {
  const record::Item warning = {record::Item::Of::warning, signature};
  if (recorder.example_of(warning) == nullptr)
    recorder.explain(warning, row, {.text = text, .scenario = toml_of(row, subject)});
  recorder.see(warning, text, is_headline);
}

/// A fixed row itself tells of lost versions.
void Tester::warn(const Row& row, const TestResult& result) {
  for (const verdict::Failure& failure : result.failures)
    if (failure.warns() && (!failure.is_loss || !row.is_fixed()))
      warn(failure.signature(), row, lead_of(row) + failure.text());
  for (const measure::Finding& warning : result.found().findings_of(checks::kWarning))
    warn(checks::signature_of(warning), row, lead_of(row) + warning.text);
}

Waited Tester::wait_for(const Row& row, const TestResult& failed) {
  const auto ends_trial = [this](const verdict::Failure& bug) {
    return bug.is_new() && !bug.may_mend() && !plan.keeps_going;
  };
  learn(failed);
  if (failed.lacking() == 0 || !trial.has_virtual_time || std::ranges::any_of(failed.bugs, ends_trial))
    return Waited::in(failed);
  runner::ProgressLine line(listener);
  line.say(row.name + ": waiting longer");
  Memory::Loan loan(memory);
  scenario::Haste longer = {.is_in_search = true, .has_short_hangs = haste().has_short_hangs};
  longer.defers_blame = subject.server() && !row.is_fixed();
  Waited waited = wait_longer(runner, subject, row, failed, kWorkToWait, longer, loan);
  Row as_waited = row;
  if (waited.overtime) as_waited.test.quiet = waited.overtime->quiet;
  as_waited.test.budget.reset();
  if (!are_hangs_true(as_waited, longer, waited.result)) {
    longer.has_short_hangs = false;
    waited = wait_longer(runner, subject, row, failed, kWorkToWait, longer, loan);
  }
  learn(waited.result);

  if (waited.end == Waited::End::agrees) learn_slowness(waited.overtime.value().quiet);
  return waited;
}

void Tester::note_pass(const Row& row, const TestResult& result) {
  note_survival(result, recorder.facts());
  if (result.loses_versions() && !subject.promises_delivery() &&
      (!trial.loss || is_simpler(row, trial.loss->row)))
    trial.loss = {row, result.found().work};
}

void Tester::note_rare_lines(const Row& row, const TestResult& result) {
  if (!row.is_early || row.test.steps.size() != 1) return;
  std::vector<std::string>& lines = rare_lines[row.test.steps.front().effect];
  for (const std::string& phrase : result.found().phrases)
    if (!calm_phrases.contains(phrase) && std::ranges::count(lines, phrase) == 0) lines.push_back(phrase);
}

bool Tester::has_seen(const verdict::Failure& bug) const {
  return std::ranges::count(trial.failures, item_of(bug), &Counterexample::bug) > 0;
}

/// The runs that examine a failure keep the short quiet time, unless the program has shown that it is slow.
Counterexample Tester::counterexample_of(const verdict::Failure& bug, const Row& row,
                                         const Waited& waited) const {
  Counterexample failure = {.row = row,
                            .bug = item_of(bug),
                            .names_a_symptom = checks::names_only_a_symptom(bug.finding),
                            .has_untested_blame = bug.finding.has_untested_blame,
                            .work = waited.result.found().work,
                            .outcome = bare_copy_of(waited.result.outcome),
                            .stem = checks::stem_of(bug.finding)};
  if (const std::optional<measure::Overtime>& overtime = waited.overtime) {
    if (overtime->has_progress || quiet > kUsualQuiet || !bug.may_mend())
      failure.row.test.quiet = overtime->quiet;
    if (bug.may_mend()) failure.waited = overtime->quiet;
  }

  if (std::ranges::count(demands_of(subject, !row.test.steps.empty()), bug.figure) > 0)
    failure.row.test.expectations.push_back(bug.expectation);
  failure.row.test.budget.reset();
  return failure;
}

void Tester::note_failure(Counterexample failure, record::Example example, bool is_headline) {
  recorder.see(
      failure.bug,
      failure.is_new() ? example.text : fmt::format("known ({}): {}", example.why_known, example.text),
      is_headline);
  const auto earlier = std::ranges::find(trial.failures, failure.bug, &Counterexample::bug);
  const bool is_first = earlier == trial.failures.end();
  if (!is_first && (!is_simpler(failure.row, earlier->row) || earlier->is_examined)) return;

  Row row = failure.row;
  if (failure.waited) {
    row.test.quiet = *failure.waited;
    example.thresholds = {fmt::format("waiting does not help: it still fails after {} without faults",
                                      format_duration(*failure.waited))};
  }
  example.scenario = toml_of(row, subject);
  example.may_shrink = failure.is_new() && failure.can_shrink && trial.has_virtual_time;
  const record::Example* const recorded = recorder.example_of(failure.bug);
  failure.is_examined = recorded != nullptr && !recorded->story.empty() && !recorded->thresholds.empty();
  if (!failure.is_examined) recorder.explain(failure.bug, row, std::move(example));
  if (is_first)
    trial.failures.push_back(std::move(failure));
  else
    *earlier = std::move(failure);
}

/// With two releases, the first failure says how each does alone.
bool Tester::note_bugs(const Row& row, const Waited& waited) {
  std::vector<verdict::Failure> bugs = waited.result.bugs;
  const bool has_waited = waited.end == Waited::End::fails || !trial.has_virtual_time;
  std::erase_if(bugs, [&](const verdict::Failure& bug) {
    return bug.may_mend() && bug.is_new() && !has_seen(bug) && !has_waited;
  });
  const bool are_all_old = std::ranges::all_of(bugs, [this](const auto& bug) { return has_seen(bug); });
  for (const verdict::Failure& bug : bugs) {
    Counterexample failure = counterexample_of(bug, row, waited);
    record::Example example = {.kind = bug.is_loss && failure.has_untested_blame ? "" : bug.finding.flaw.kind,
                               .text = lead_of(row) + what_failed(bug, waited.result),
                               .why_known = bug.is_new() ? "" : subject.file.search.known.at(bug.entry)};
    example.check = check_of(bug);
    const bool is_first = !has_seen(bug);
    if (is_first) {
      if (!subject.from.empty() && trial.failures.empty())
        example.text += "; " + how_each_does_alone(runner, subject, row);
      if (!bug.is_new() && bug.entry != bug.signature() && !bug.finding.lacks_frame())
        example.text +=
            fmt::format(". Its entry may also accept other bugs; a narrower one is: signature = {}",
                        scenario::toml_string(bug.signature()));
      memory.add({measure::Lesson::Of::failure, bug.signature()}, to_show(failure.stem));
      if (bug.finding.ending)
        memory.add({measure::Lesson::Of::failure, failure.stem});  // until its stack is known
    }
    if (!bug.is_new()) recorder.facts().counts[{record::Item::Of::entry, bug.entry}] = 1;
    note_failure(std::move(failure), std::move(example),
                 row.is_fixed() && (is_first || (are_all_old && &bug == &bugs.front())));
  }
  return std::ranges::any_of(bugs, &verdict::Failure::is_new);
}

}  // namespace hearsay::questions
