#include "search/examine.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "base/units.hpp"
#include "runner/progress.hpp"
#include "scenario/fault_writer.hpp"
#include "search/name_failure.hpp"
#include "search/one_bug.hpp"
#include "search/suite/profile.hpp"
#include "search/test_text.hpp"

namespace hearsay::search {
namespace {

using testgen::Threshold;

/// Without `--keep-going`, the search ends once shrinking has used this much work in total.
constexpr std::uint64_t kTotalShrinkBudget = 4 * kShrinkBudget;

std::string length_in_words(const Threshold& threshold, const testgen::TestCase& test) {
  const std::string noun = noun_of(*std::ranges::find(test.steps, threshold.step, &testgen::TestStep::name));
  const std::string what = noun + (noun.starts_with("a ") ? " of" : " for");
  const std::string fails = format_duration(threshold.fails);
  if (threshold.passes)
    return fmt::format("survives {} {}, fails from {} on", what, format_duration(*threshold.passes), fails);
  return fmt::format("fails with {} {}{}", what, fails,
                     threshold.is_least ? "" : "; less may be enough: no shorter one was seen to pass");
}

/// Describes a threshold, which says how large a quantity, such as a fault's length, must be for the failure
/// to occur. Returns "" if there is nothing to say. The text says "survives" only of a value that was seen to
/// pass.
std::string in_words(const Threshold& threshold, const testgen::TestCase& test, bool has_faults) {
  if (threshold.of == Threshold::Category::length) return length_in_words(threshold, test);
  if (!threshold.passes) return "";
  switch (threshold.of) {
    case Threshold::Category::latency:
      return fmt::format("survives a latency of {}, fails with {}",
                         scenario::describe(scenario::node_of(testgen::kFastLinks)),
                         scenario::describe(scenario::node_of(test.latency.value())));
    case Threshold::Category::recovery_period:
      return fmt::format("survives a recovery period of {}, fails from {} on",
                         format_duration(*threshold.passes), format_duration(threshold.fails));
    case Threshold::Category::knob:
      return fmt::format("survives {0} = {1}, fails with {0} = {2}", threshold.knob.name,
                         scenario::describe(threshold.knob.choices.front()),
                         scenario::describe(*test.choice_of(threshold.knob)));

    case Threshold::Category::deltas:
      return "survives deltas that all differ, fails with 0 to 4";
    case Threshold::Category::nodes:
      return fmt::format(
          "survives {0} nodes, fails from {1} nodes on{2}", *threshold.passes, threshold.fails,
          has_faults ? "" : fmt::format("; if it is meant for {0}, add --nodes {0}", *threshold.passes));
    default:
      return fmt::format("survives {} writes, fails from {} writes on", *threshold.passes, threshold.fails);
  }
}

std::vector<std::string> thresholds_in_words(const triage::ShrinkResult& found,
                                             const testgen::TestCase& test) {
  std::vector<std::string> lines;
  if (found.steps.empty()) lines.emplace_back("fails without any fault");
  for (const Threshold& threshold : found.thresholds)
    if (std::string line = in_words(threshold, test, !found.steps.empty());
        !line.empty() && !std::ranges::contains(lines, line))
      lines.push_back(std::move(line));
  return lines;
}

/// Says whether Maelstrom, Jepsen's test tool, could find the failure too. `beyond` describes what the
/// failing steps do that Maelstrom's faults do not, and is empty if there is nothing.
std::string against_maelstrom(const std::string& beyond) {
  return beyond.empty() ? "Maelstrom's own faults can cause this" : "Maelstrom may not find this: " + beyond;
}

/// The smallest run of `shrunk` may also show other failures that are not shrunk yet. Replaces their test
/// cases with that run, so that their shrinking starts small. A failure from another fixed test keeps its own
/// run, since it may be a different bug.
void share_smallest_run(Tester& tester, const Counterexample& shrunk) {
  const triage::ShrinkResult& smallest = shrunk.smallest.value();
  for (Counterexample& other : tester.trial.failures) {
    if (other.is_examined || other.test.test.steps.size() <= smallest.test.steps.size() ||
        !shows(shrunk, other.symptom()) || (other.test.is_fixed() && other.run != shrunk.run))
      continue;
    const testgen::TestCase before = std::exchange(other.test.test, smallest.test);
    other.test.test.recovery_period = before.recovery_period;
    other.test.test.expectations = before.expectations;
    other.test.test.budget.reset();
    other.outcome = smallest.outcome;
  }
}

/// Whether a correct program may fail `candidate`, a test case tried while shrinking `failed`. That is so if
/// `failed` only warns, or if the candidate has fewer nodes than the program may need, either from the start
/// or after its deaths and wipes.
bool may_be_too_small(const testgen::TestCase& candidate, const Test& failed,
                      const ProgramUnderTest& program) {
  constexpr NodeId kMinServers = 3;
  const auto destroys = [](const testgen::TestStep& step) { return step.is_death() || step.traits().wipes; };
  return failed.only_warns() || (candidate.nodes < failed.test.nodes &&
                                 (program.nodes || (program.server() && candidate.nodes < kMinServers) ||
                                  std::ranges::any_of(candidate.steps, destroys)));
}

/// While `shrunk` was being shrunk, a smaller test case showed the different failure `other`. Runs that test
/// case as a separate test, and records the failures that are confirmed. No new run is needed if the smallest
/// run of `shrunk` shows `other`, and has already waited for a whole extended recovery period.
void test_other_failure(Tester& tester, const triage::OtherFailure& other, const Counterexample& shrunk) {
  const Test& failed = shrunk.test;
  const bool has_run = shrunk.waited && shows(shrunk, other.signature);
  if (tester.recorder.has({record::CoverageItem::Category::failure, other.signature})) return;
  Test test = {std::string(kShrinking), "A run that `hearsay try` has made while it shrank another failure.",
               has_run ? shrunk.smallest.value().test : other.test};
  test.has_two_releases = failed.has_two_releases;
  test.test.recovery_period = failed.test.recovery_period;
  test.test.expectations = failed.test.expectations;
  if (tester.program.server()) test.test.budget = tester.budget_by_time(test);
  runner::ProgressLine line(tester.listener);
  line.say_now("confirming another failure");
  std::optional<TestResult> result = has_run
                                         ? TestResult(test, tester.program, *shrunk.smallest.value().outcome)
                                         : tester.confirmer.run(test, tester.confirmer.scenario_for(test));
  if (!result) return;
  if (has_run)
    result->outcome.programs.value().waits.outlasted = {shrunk.waited.value(), shrunk.waited.value()};
  const auto is_old = [&](const verdict::Failure& bug) {
    return !bug.is_new() || tester.confirmer.has_seen(bug, *result);
  };
  std::erase_if(result->bugs, is_old);
  const auto only_warns = [&](const TestResult& each) {
    return !each.is_severe() && may_be_too_small(test.test, failed, tester.program);
  };
  if (only_warns(*result) && tester.recorder.has({record::CoverageItem::Category::warning, other.signature}))
    return;
  std::optional<Confirmation> confirmed = tester.confirmer.confirm(test, *result);
  if (!confirmed || tester.runner.interrupted()) return;
  Confirmation& run = *confirmed;
  std::erase_if(run.result.bugs, is_old);
  if (!only_warns(run.result))
    tester.note_bugs(run);
  else
    for (const verdict::Failure& bug : run.result.bugs)
      tester.warn(bug.signature(), run,
                  fmt::format("{}{}. The program may need more nodes than that", lead_of(test),
                              what_failed(bug, run.result)));
  if (!tester.recorder.facts().bugs.empty())
    tester.recorder.end_test(test.name, {record::TestRecord::End::flawed});
}

}  // namespace

/// Each test case that shrinking tries gets a work limit, so that nodes which send without end cannot use up
/// the whole shrinking budget.
void examine(runner::Runner& runner, const ProgramUnderTest& program, Counterexample& failure,
             record::Reproducer& reproducer, TryListener& listener, std::uint64_t work,
             const triage::ShrinkHints& hints) {
  constexpr std::uint64_t kWorkToWaitAgain = 8'000;
  const std::uint64_t kept_for_report = work / 8;
  Test test = failure.test;
  test.test.recovery_period = test.recovery_period();
  // For a program that speaks Maelstrom's protocol, omit the extra reads that measure latency if the failure
  // outlasted an extended recovery period. Any other failure keeps those reads, since it may occur only with
  // them.
  if (failure.waited && !program.server()) test.test.is_timed = false;
  test.test.budget = 2 * failure.work + kWorkToWaitAgain;
  listener.shrinks(0);
  if (failure.can_shrink)
    failure.smallest = triage::shrink(
        runner, scenario_of(test, program), listener,
        {.max = work - kept_for_report,
         .min_runs = work == 0 ? 0 : kMinCandidates,
         .keeps_nodes = program.nodes.has_value(),
         .signature = failure.symptom(),
         .extended_recovery_period =
             work == 0 ? test.recovery_period() : failure.waited.value_or(test.recovery_period()),
         .undisturbed = [&listener] { return listener.undisturbed(); },
         .hints = hints,
         .notes = &failure.notes,
         .advanced = [&listener](double share) { listener.shrinks(share); },
         .failed = failure.outcome.get(),
         .run_smallest = std::bind_front(&TryListener::run_smallest, &listener)});
  if (runner.interrupted() && !failure.smallest) return;
  if (failure.smallest) {
    std::vector<std::string> lines = thresholds_in_words(*failure.smallest, test.test);
    if (failure.smallest->steps.empty() && !program.nodes && test.test.nodes < kUsualNodes)
      lines.push_back(fmt::format(
          "this run has {0} nodes, fewer than the usual {1}; if the program needs {1}, add --nodes {1}",
          test.test.nodes, kUsualNodes));
    reproducer.thresholds.insert_range(reproducer.thresholds.begin(), lines);
    if (program.profile().beyond != nullptr && program.from.empty())
      reproducer.thresholds.push_back(against_maelstrom(program.profile().beyond(failure.smallest->steps)));
    reproducer.timeline = failure.smallest->timeline;
    reproducer.scenario = failure.smallest->toml;
    // The original run only guessed which fault caused the failure. The smallest run has tested that with
    // control runs, so use its text.
    if (failure.finding.has_untested_attribution) {
      reproducer.text = failure.smallest->failure.text();
      reproducer.kind = failure.smallest->failure.finding.kind.name;
    }
  }
  reproducer.may_shrink = failure.smallest && failure.smallest->may_shrink;
  failure.is_examined = true;
  failure.work_left = std::max(kept_for_report, work - std::min(work, failure.notes.work));
  failure.outcome.reset();
}

Counterexample* next_to_examine(Tester& tester) {
  if (!tester.plan.warning.empty() || tester.runner.interrupted()) return nullptr;
  for (Counterexample& failure : tester.trial.failures) {
    if (failure.is_new() && !failure.is_examined) return &failure;
    if (failure.is_new() && tester.must_stop()) break;
  }
  return nullptr;
}

/// `test_other_failure` may append to the list of failures, which invalidates `failure`. It therefore gets a
/// copy.
bool examine_next_failure(Tester& tester) {
  Counterexample* const failure = next_to_examine(tester);
  if (failure == nullptr) return false;
  failure->can_shrink &= tester.trial.has_virtual_time;
  find_mildest_kinds(tester, *failure);
  if (join_earlier_failure(tester, *failure)) return true;
  const runner::Stopwatch stopwatch;
  examine(tester.runner, tester.program, *failure, *tester.recorder.reproducer_of(failure->bug),
          tester.listener, kShrinkBudget, tester.confirmer.hints_for(failure->finding));
  tester.work_of_shrinking += failure->notes.work;
  tester.is_pointless_to_continue |= tester.work_of_shrinking >= kTotalShrinkBudget;
  if (failure->is_examined) {
    failure->mildest.reset();  // Shrinking has changed the failure's steps.
    find_mildest_kinds(tester, *failure);
    if (!join_earlier_failure(tester, *failure))
      tester.listener.examined(*failure, name_failure(tester, *failure));
  }
  tester.trial.spent[failure->test.name] += stopwatch.passed();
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
