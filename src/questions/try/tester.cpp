#include "questions/try/tester.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/shown.hpp"
#include "faults/kinds.hpp"
#include "programs/checks/flaws.hpp"
#include "programs/checks/signature.hpp"
#include "questions/try/profile.hpp"
#include "questions/try/releases.hpp"
#include "questions/try/row_text.hpp"
#include "scenario/written.hpp"

namespace hearsay::questions {

namespace {

constexpr std::uint64_t kWorkToWait = 80'000;  // steps: some seconds of a Python program

/// A fixed row explains more than a drawn run, and shrinks sooner.
bool is_simpler(const Row& row, const Row& other) { return row.name != kSearch && other.name == kSearch; }

}  // namespace

/// Other programs than servers wait longer in further runs, and those verify the causes.
scenario::Haste Tester::haste() const {
  return subject.server() ? scenario::Haste{.patience = kWorkToWait} : scenario::Haste{.trusts_causes = true};
}

std::optional<TestResult> Tester::run(const Row& row) {
  scenario::Haste own = haste();
  memory.lend_to(own);
  return run_row(runner, subject, row, own);
}

void Tester::learn(const TestResult& result) {
  const measure::Waits& waits = result.found().waits;
  for (const auto& [stem, after] : waits.mended_after)
    mended_after[stem] = std::max(mended_after[stem], after);
  if (waits.needed) learn_slowness(waits.needed->quiet);
  for (const std::string& each : result.found().upheld) memory.add({scenario::Lesson::Of::excuse, each});
  for (const std::string& each : result.found().concluded) memory.add({scenario::Lesson::Of::ending, each});
}

void Tester::learn_slowness(Duration needed) {
  quiet = std::max(quiet, needed);
  if (needed > longest_wait)
    memory.add({scenario::Lesson::Of::slowness, "", std::exchange(longest_wait, needed)}, needed);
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

void Tester::tell(const TryLine& line) {
  if (!line.signature.empty()) trial.first_runs.try_emplace(line.signature, trial.runs);
  if (!runner.interrupted()) listener.found(line);
}

void Tester::warn(const std::string& signature, std::string_view name, const std::string& text,
                  const Row* row, bool always) {
  if (++trial.warnings[signature] == 1 || always)
    tell({TryLine::Kind::warning, std::string(name), text, signature, "",
          row == nullptr ? "" : toml_of(*row, subject)});
}

/// A fixed row itself tells of lost versions.
void Tester::warn(const Row& row, const TestResult& result) {
  for (const auto& [message, has_held] : result.found().sometimes) sometimes[message] |= has_held;
  trial.reached.add(row, result);
  std::set<std::string> counted;
  const auto count = [&](const std::string& signature, const std::string& text) {
    if (counted.insert(signature).second) warn(signature, row.name, lead_of(row) + text, &row);
  };
  for (const verdict::Failure& failure : result.failures)
    if (failure.warns() && (!failure.is_loss || row.name == kSearch))
      count(failure.signature(), failure.text());
  for (const measure::Finding& warning : result.found().findings_of(checks::kWarning))
    count(checks::signature_of(warning), warning.text);
}

void Tester::tell_what_never_came() {
  for (const auto& [signature, why] : subject.file.search.known)
    if (std::ranges::count(trial.failures, signature, &Counterexample::entry) == 0 &&
        !trial.warnings.contains(signature))
      warn(std::string(report::kUnusedEntry), "known",
           fmt::format("no run showed {}, so this entry of [[known]] may be out of date",
                       hearsay::shown(signature)),
           nullptr, true);
  constexpr std::size_t kMostNamed = 50;
  std::vector<std::string> unmet;
  for (const auto& [message, has_held] : sometimes)
    if (!has_held) unmet.push_back(hearsay::shown(message));
  const std::size_t count = unmet.size();
  const std::string all_held =
      fmt::format("each of {} held in some run", shown_count(sometimes.size(), "assertion"));
  if (count > kMostNamed) unmet.resize(kMostNamed), unmet.emplace_back("and more");
  if (count > 0)
    warn(std::string(report::kNeverHeld), "sometimes",
         fmt::format("{} of {} never held, so no run tested that: {}", count,
                     shown_count(sometimes.size(), "assertion"), fmt::join(unmet, ", ")),
         nullptr);
  else if (!sometimes.empty())
    tell({TryLine::Kind::passed, "sometimes", all_held, "", all_held});
}

Waited Tester::wait_for(const Row& row, const TestResult& failed) {
  const auto ends_trial = [this](const verdict::Failure& bug) {
    return bug.is_new() && !may_mend(bug) && !plan.keeps_going;
  };
  learn(failed);
  if (failed.lacking() == 0 || !trial.has_virtual_time || std::ranges::any_of(failed.bugs, ends_trial))
    return Waited::in(failed);
  runner::ProgressLine line(listener);
  line.say(row.name + ": waiting longer");
  scenario::Haste of_reruns;
  memory.lend_to(of_reruns);
  Waited waited =
      wait_longer(runner, subject, row, failed,
                  must_stop() && quiet == kUsualQuiet ? kWorkToWaitAgain : kWorkToWait, of_reruns);
  learn(waited.result);

  if (waited.end == Waited::End::agrees) learn_slowness(waited.overtime.value().quiet);
  return waited;
}

void Tester::note_pass(const Row& row, const TestResult& result) {
  for (const measure::Evidence& fault : result.outcome.faults)
    if (fault.hit > 0) survived.insert(fault.kind);
  if (result.loses_versions() && (!trial.loss || is_simpler(row, trial.loss->row)))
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
                            .work = waited.result.found().work,
                            .outcome = std::make_shared<const measure::Outcome>(waited.result.outcome),
                            .stem = checks::stem_of(bug.finding)};
  if (const std::optional<measure::Overtime>& overtime = waited.overtime) {
    if (overtime->has_progress || quiet > kUsualQuiet || !may_mend(bug))
      failure.row.test.quiet = overtime->quiet;
    if (may_mend(bug)) failure.waited = overtime->quiet;
  }

  failure.row.test.budget.reset();
  return failure;
}

/// With two releases, the first failure says how each does alone. A simpler row takes the place of the first
/// one with a signature.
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
      failure.count = ++earlier->count;
      if (is_simpler(row, earlier->row) && !earlier->is_examined) *earlier = failure;
      if (!std::exchange(must_tell, false)) continue;
    } else {
      if (!subject.from.empty() && trial.failures.empty())
        failure.text += "; " + how_each_does_alone(runner, subject, row);
      if (!failure.is_new() && failure.entry != failure.signature && !bug.finding.lacks_frame())
        failure.text +=
            fmt::format(". Its entry may also accept other bugs; a narrower one is: signature = {}",
                        scenario::toml_string(failure.signature));
      memory.add({scenario::Lesson::Of::failure, failure.signature}, to_show(failure.stem));
      if (bug.finding.ending)
        memory.add({scenario::Lesson::Of::failure, failure.stem});  // until its stack is known
      trial.failures.push_back(failure);
      listener.failed(trial);
    }
    tell({failure.is_new() ? TryLine::Kind::failed : TryLine::Kind::warning, row.name,
          failure.is_new() ? failure.text : fmt::format("known ({}): {}", failure.why_known, failure.text),
          failure.signature});
  }
  return std::ranges::any_of(bugs, &verdict::Failure::is_new);
}

void Tester::examine_new_failures(std::uint64_t work) {
  if (!plan.warning.empty()) return;
  const std::uint64_t of_each = plan.keeps_going ? kToExamine / 4 : kToExamine;
  for (Counterexample& failure : trial.failures) {
    if (!failure.is_new() || (!plan.keeps_going && &failure != trial.first_new())) continue;
    if (work < of_each || runner.interrupted()) return;
    work -= of_each;
    if (failure.is_examined) continue;
    failure.can_shrink &= trial.has_virtual_time;
    failure.to_show = to_show(failure.stem);
    examine(runner, subject, failure, listener, of_each);
  }
}

}  // namespace hearsay::questions
