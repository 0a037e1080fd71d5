#include "search/examine.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/units.hpp"
#include "runner/progress.hpp"
#include "scenario/fault_writer.hpp"
#include "search/one_bug.hpp"
#include "search/row_text.hpp"
#include "search/suite/profile.hpp"

namespace hearsay::search {
namespace {

using testgen::Threshold;

std::string length_in_words(const Threshold& threshold, const testgen::TestCase& test) {
  const std::string noun = noun_of(*std::ranges::find(test.steps, threshold.step, &testgen::Step::name));
  const std::string what = noun + (noun.starts_with("a ") ? " of" : " for");
  const std::string fails = format_duration(threshold.fails);
  if (threshold.passes)
    return fmt::format("survives {} {}, fails from {} on", what, format_duration(*threshold.passes), fails);
  return fmt::format("fails with {} {}{}", what, fails,
                     threshold.is_least ? "" : "; less may be enough: no shorter one was seen to pass");
}

/// Says "survives" only of a run that passed. Empty if there is nothing to say.
std::string in_words(const Threshold& threshold, const testgen::TestCase& test, bool has_faults) {
  if (threshold.of == Threshold::Of::length) return length_in_words(threshold, test);
  if (!threshold.passes) return "";
  switch (threshold.of) {
    case Threshold::Of::latency:
      return fmt::format("survives a latency of {}, fails with {}",
                         scenario::describe(scenario::node_of(testgen::kFastLinks)),
                         scenario::describe(scenario::node_of(test.latency.value())));
    case Threshold::Of::quiet:
      return fmt::format("survives a recovery period of {}, fails from {} on",
                         format_duration(*threshold.passes), format_duration(threshold.fails));
    case Threshold::Of::knob:
      return fmt::format("survives {0} = {1}, fails with {0} = {2}", threshold.knob.name,
                         scenario::describe(threshold.knob.choices.front()),
                         scenario::describe(*test.choice_of(threshold.knob)));

    case Threshold::Of::deltas:
      return "survives deltas that all differ, fails with 0 to 4";
    case Threshold::Of::nodes:
      return fmt::format(
          "survives {0} nodes, fails from {1} nodes on{2}", *threshold.passes, threshold.fails,
          has_faults ? "" : fmt::format("; if it is meant for {0}, add --nodes {0}", *threshold.passes));
    default:
      return fmt::format("survives {} writes, fails from {} writes on", *threshold.passes, threshold.fails);
  }
}

std::vector<std::string> thresholds_in_words(const triage::Smallest& found, const testgen::TestCase& test) {
  std::vector<std::string> lines;
  if (found.steps.empty()) lines.emplace_back("fails without any fault");
  for (const Threshold& threshold : found.thresholds)
    if (std::string line = in_words(threshold, test, !found.steps.empty());
        !line.empty() && std::ranges::count(lines, line) == 0)
      lines.push_back(std::move(line));
  return lines;
}

/// `beyond` is what the failing steps do that Maelstrom would not.
std::string against_maelstrom(const std::string& beyond) {
  return beyond.empty() ? "that is no more than Maelstrom can do"
                        : "that is more than Maelstrom would do: " + beyond;
}

/// If the smallest run of one signature shows another, that begins from there. Another fixed test keeps its
/// own run, since it may show another bug.
void share_smallest_run(Tester& tester, const Counterexample& shrunk) {
  const triage::Smallest& smallest = shrunk.smallest.value();
  for (Counterexample& other : tester.trial.failures) {
    if (other.is_examined || other.row.test.steps.size() <= smallest.test.steps.size() ||
        !shows(shrunk, other.bug.name) || (other.row.is_fixed() && other.run != shrunk.run))
      continue;
    const testgen::TestCase before = std::exchange(other.row.test, smallest.test);
    other.row.test.quiet = before.quiet;
    other.row.test.expectations = before.expectations;
    other.row.test.budget.reset();
    other.outcome = smallest.outcome;
  }
}

/// If an earlier failure stands for this one, this notes that, and returns true.
bool join_earlier_failure(Tester& tester, Counterexample& failure) {
  for (Counterexample& earlier : tester.trial.failures) {
    if (&earlier == &failure) break;
    if (!earlier.is_examined || earlier.is_joined || !earlier.is_new() ||
        !(is_symptom_of(failure, earlier) || (failure.further && has_evidence_for(earlier, failure))))
      continue;
    earlier.symptoms.insert(failure.bug.name);
    failure.is_examined = failure.is_joined = true;
    failure.outcome.reset();
    if (failure.further) return true;
    record::Example& symptom = *tester.recorder.example_of(failure.bug);
    const record::Example& first = *tester.recorder.example_of(earlier.bug);
    symptom.same_as = first.same_as.empty() ? first.signature : first.same_as;
    symptom.may_shrink = false;
    if (shows(earlier, failure.bug.name)) {
      const triage::Smallest& shared = earlier.smallest.value();
      symptom.text = std::ranges::find(shared.bugs, failure.bug.name, &verdict::Failure::signature)->text();
      symptom.story = shared.story;
      symptom.scenario = shared.toml;
    }
    tester.listener.joined(symptom, *tester.recorder.example_of(earlier.key_of_example()));
    return true;
  }
  return false;
}

/// Whether a program may fail this candidate by design: it has fewer nodes than the program may need, or too
/// few are left of them.
bool may_be_too_small(const testgen::TestCase& candidate, const Test& failed, const Subject& subject) {
  constexpr NodeId kLeastServers = 3;
  const auto destroys = [](const testgen::Step& step) {
    return step.is_death() || (step.has("state") && step.is("state", "wipe"));
  };
  return failed.only_warns || (candidate.nodes < failed.test.nodes &&
                               (subject.nodes || (subject.server() && candidate.nodes < kLeastServers) ||
                                std::ranges::any_of(candidate.steps, destroys)));
}

/// Runs a candidate as a test of its own, and notes the failures that it still shows.
/// The smallest run has had a full ending and the longer wait, so it need not run again.
void test_other_failure(Tester& tester, const triage::OtherFailure& other, const Counterexample& shrunk) {
  const Test& failed = shrunk.row;
  const bool has_run = shrunk.waited && shows(shrunk, other.signature);
  if (tester.recorder.has({record::Item::Of::failure, other.signature})) return;
  Test row = {std::string(kShrinking), "A run that `hearsay try` has made while it shrank another failure.",
              has_run ? shrunk.smallest.value().test : other.test};
  row.has_two_releases = failed.has_two_releases;
  row.test.quiet = failed.test.quiet;
  row.test.expectations = failed.test.expectations;
  if (tester.subject.server()) row.test.budget = tester.budget_by_time(row);
  runner::ProgressLine line(tester.listener);
  line.say_now("confirming another failure");
  const RunRequest request = tester.confirmer.request_for(Purpose::full_ending);
  std::optional<TestResult> result = has_run
                                         ? TestResult(row, tester.subject, *shrunk.smallest.value().outcome)
                                         : tester.confirmer.run(row, request);
  if (!result) return;
  if (has_run)
    result->outcome.programs.value().waits.outlasted = {shrunk.waited.value(), shrunk.waited.value()};
  const auto is_old = [&](const verdict::Failure& bug) {
    return !bug.is_new() || tester.confirmer.has_seen(bug);
  };
  std::erase_if(result->bugs, is_old);
  const auto only_warns = [&](const TestResult& each) {
    return !each.is_grave() && may_be_too_small(row.test, failed, tester.subject);
  };
  if (only_warns(*result) && tester.recorder.has({record::Item::Of::warning, other.signature})) return;
  std::optional<Confirmed> confirmed = tester.confirmer.confirm(row, request, *std::move(result));
  if (!confirmed || tester.runner.interrupted()) return;
  Confirmed& run = *confirmed;
  std::erase_if(run.result.bugs, is_old);
  if (!only_warns(run.result))
    tester.note_bugs(run);
  else
    for (const verdict::Failure& bug : run.result.bugs)
      tester.warn(bug.signature(), run,
                  fmt::format("{}{}. The program may need more nodes than that", lead_of(row),
                              what_failed(bug, run.result)));
  if (!tester.recorder.facts().bugs.empty()) tester.recorder.end_test(row.name, {record::Test::End::flawed});
}

}  // namespace

/// The budget of a run keeps nodes that never rest from taking all the work.
void examine(runner::Runner& runner, const Subject& subject, Counterexample& failure,
             record::Example& example, TryListener& listener, std::uint64_t work,
             const triage::ShrinkLessons& lessons) {
  constexpr std::uint64_t kWorkToWaitAgain = 8'000;
  const std::uint64_t kept_for_report = work / 8;
  Test row = failure.row;
  row.test.quiet = row.quiet();
  if (failure.waited && !subject.server()) row.test.is_timed = false;  // else only the timed run may fail
  row.test.budget = 2 * failure.work + kWorkToWaitAgain;
  listener.shrinks(0);
  if (failure.can_shrink)
    failure.smallest =
        triage::shrink(runner, scenario_of(row, subject), listener,
                       {.most = work - kept_for_report,
                        .least_runs = work == 0 ? 0 : kLeastCandidates,
                        .keeps_nodes = subject.nodes.has_value(),
                        .signature = failure.bug.name,
                        .patience = work == 0 ? row.quiet() : failure.waited.value_or(row.quiet()),
                        .lessons = lessons,
                        .notes = &failure.notes,
                        .advanced = [&listener](double share) { listener.shrinks(share); },
                        .failed = failure.outcome.get(),
                        .wrap = [&listener](const runner::Run& world) { return listener.playing(world); }});
  if (runner.interrupted()) return;
  if (failure.smallest) {
    std::vector<std::string> lines = thresholds_in_words(*failure.smallest, row.test);
    if (failure.smallest->steps.empty() && !subject.nodes && row.test.nodes < kUsualNodes)
      lines.push_back(fmt::format(
          "this run has {0} nodes, and calm passed with {1}; if the program needs {1}, add --nodes {1}",
          row.test.nodes, kUsualNodes));
    example.thresholds.insert(example.thresholds.begin(), lines.begin(), lines.end());
    if (subject.profile().beyond != nullptr && subject.from.empty())
      example.thresholds.push_back(against_maelstrom(subject.profile().beyond(failure.smallest->steps)));
    example.story = failure.smallest->story;
    example.scenario = failure.smallest->toml;
    if (failure.has_untested_blame) {
      example.text = failure.smallest->failure.text();
      example.kind = failure.smallest->failure.finding.flaw.kind;
    }
  }
  example.may_shrink = failure.smallest && failure.smallest->may_shrink;
  failure.is_examined = true;
  failure.work_left = std::max(kept_for_report, work - std::min(work, failure.notes.work));
  failure.outcome.reset();
}

Counterexample* next_to_examine(Tester& tester) {
  if (!tester.plan.warning.empty() || tester.runner.interrupted()) return nullptr;
  for (Counterexample& failure : tester.trial.failures) {
    if (failure.is_new() && !failure.is_examined) return &failure;
    if (failure.is_new() && !tester.plan.keeps_going) break;
  }
  return nullptr;
}

/// `test_other_failure` may add failures to the list, which moves its entries. So it gets copies.
bool examine_next_failure(Tester& tester) {
  Counterexample* const failure = next_to_examine(tester);
  if (failure == nullptr) return false;
  failure->can_shrink &= tester.trial.has_virtual_time;
  if (join_earlier_failure(tester, *failure)) return true;
  const runner::Stopwatch stopwatch;
  examine(tester.runner, tester.subject, *failure,
          failure->further ? *failure->further : *tester.recorder.example_of(failure->bug), tester.listener,
          kToExamine, tester.confirmer.lessons_for(failure->stem));
  tester.work_of_shrinking += failure->notes.work;
  if (failure->is_examined && !join_earlier_failure(tester, *failure)) {
    if (failure->further) tester.recorder.explain(failure->key_of_example(), failure->row, *failure->further);
    tester.listener.examined(*failure, *tester.recorder.example_of(failure->key_of_example()));
  }
  tester.trial.spent[failure->row.name] += stopwatch.passed();
  const Counterexample shrunk = *failure;
  failure->notes.others.clear();
  if (failure->smallest) failure->smallest->outcome.reset();
  for (const triage::OtherFailure& other : shrunk.notes.others) test_other_failure(tester, other, shrunk);
  for (Counterexample& other : tester.trial.failures)
    if (!other.is_examined) join_earlier_failure(tester, other);
  if (shrunk.smallest) share_smallest_run(tester, shrunk);
  return true;
}

}  // namespace hearsay::search
