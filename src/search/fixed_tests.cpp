#include "search/fixed_tests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <cstdint>
#include <iterator>
#include <optional>
#include <string_view>
#include <utility>

#include "base/errors.hpp"
#include "base/formatting.hpp"
#include "base/units.hpp"
#include "checks/bounds.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/membership_views.hpp"
#include "checks/request_results.hpp"
#include "checks/writes_under_faults.hpp"
#include "faults/kinds.hpp"
#include "search/coverage.hpp"
#include "search/list.hpp"
#include "search/longer_fault.hpp"
#include "search/pair.hpp"
#include "search/releases.hpp"
#include "search/standard.hpp"
#include "search/test_text.hpp"

namespace hearsay::search {
namespace {

using TestEnd = record::TestRecord::End;

/// For a test of operator actions, returns why none of their time bounds was evaluated. Returns nothing if
/// one was.
std::optional<std::string> why_no_bound(const Test& test, const TestResult& result) {
  const auto is_late_overlap = [](const metrics::Finding& each) {
    return each.kind.name == checks::kLateOverlap;
  };
  if (std::ranges::any_of(result.run_result().findings, is_late_overlap)) return std::nullopt;
  const std::map<std::string, std::string>& bounds = result.run_result().bounds;
  std::string why;
  for (const testgen::TestStep& step : test.test.steps) {
    if (!test.times_actions || step.effect != scenario::Effect::requests) continue;
    if (const auto own = bounds.find(checks::bound_of_action(scenario::action_of(step))); own != bounds.end())
      why = own->second;
    if (why.empty()) break;
  }
  if (why.empty()) return std::nullopt;
  return why;
}

/// Returns the signature of the first lost write in a run in which such a loss is not a failure.
std::string signature_of_loss(const TestResult& result) {
  return checks::signature_of(
      *std::ranges::find_if(result.run_result().findings, [](const metrics::Finding& each) {
        const checks::MetricSpec* const metric = checks::metric_named(each.metric);
        return metric != nullptr && metric->is_loss;
      }));
}

/// For a test in which a node tries to join while it reaches nobody: whether all bugs of the run could come
/// from that node deliberately giving up. Only that node may exit. A panic is a common way to give up, and in
/// C++ it aborts. Any other fatal signal, and a hang, is a real bug.
bool may_have_given_up(const Test& test, const TestResult& failed) {
  const scenario::Selector* const joiner = test.test.steps.back().traits().nodes;
  return joiner != nullptr && std::ranges::all_of(failed.bugs, [joiner](const verdict::Failure& bug) {
           const std::optional<ProcessExit>& exit = bug.finding.exit;
           if (exit && bug.is_new() && !scenario::selects(*joiner, bug.finding.node)) return false;
           return !is_severe(bug) || (exit && (exit->is_panic || exit->has_signal(SIGABRT)));
         });
}

}  // namespace

std::optional<std::vector<Test>> FixedTests::begin() {
  const runner::Stopwatch stopwatch;
  constexpr std::uint64_t kWorkOfNode = 100'000;
  // The fault-free run reveals which node names the program uses, and this may add tests.
  ProgramUnderTest seen = program_;
  seen.most_looked_up.reset();
  seen.seeds.clear();
  std::vector<Test> tests = fixed_tests(seen, tester_.plan.seed);
  const std::uint64_t budget =
      std::max(kWorkOfNode * tests.front().test.nodes, program_.file.clients.budget.value_or(0));
  tests.front().test.budget = budget;
  plan(tests);
  if (tester_.plan.only.empty()) want_entries_of(program_, recorder_);

  const std::optional<metrics::Outcome> fault_free = run_fault_free(tests.front());
  if (!fault_free) return {};
  const Duration fault_free_time = stopwatch.passed();
  const std::uint64_t fault_free_size = tests.front().size();

  seen.most_looked_up = tester_.traffic.most_looked_up;
  seen.seeds = tester_.traffic.seeds;
  tests = fixed_tests(seen, tester_.plan.seed);
  for (Test& test : tests) tester_.pace.fit(tester_.pace.lengthen_faults(test.test));
  add_chosen(tests, seen);
  plan(tests);
  const Test fault_free_test = tests.front();
  if (const auto death = std::ranges::find(tests, kDeadNode, &Test::name); death != tests.end())
    death_ = *death;
  slow_membership_.plan(tests);
  keep_chosen(tests);
  check_pair(tests, fault_free_test);
  if (trial_.has_virtual_time && is_slow_) tester_.confirmer.raise_recovery_period(2 * kUsualDeadline);
  for (Test& test : tests) {
    test.test.budget =
        program_.server() ? tester_.budget_by_time(test) : budget + 10 * tester_.fault_free_work;
    if (!trial_.has_virtual_time) {
      test.test.deadline = deadline_for(*fault_free);
      if (test.test.has(scenario::Effect::settles)) test.why_not = "its rounds take too long in real time";
    } else if (!program_.server()) {
      test.test.recovery_period = tester_.confirmer.recovery_period();
      // Measuring latency would take a second run.
      if (test.test.latency == testgen::kFastLinks) test.test.is_timed = false;
    }
  }
  for (const Test& test : tests)
    if (!test.why_not.empty()) end(test.name, {TestEnd::untested, "does not apply: " + test.why_not});
  if (!trial_.has_virtual_time && tester_.plan.rounds != 0U)
    end(std::string(kSearch), {TestEnd::untested, "does not apply: the program has no virtual time"});
  std::erase_if(tests, [](const Test& test) { return !test.why_not.empty(); });

  report_time_estimate(fault_free_time, fault_free_size, tests);
  return tests;
}

/// Records the failure detection time of this run, minus the average delay of polling, which is half a poll
/// period.
void FixedTests::note_detection(const TestResult& result) {
  death_.reset();
  if (const std::optional<Duration> time = result.longest(checks::kDetection))
    tester_.detection = std::max(*time - scenario::period_of_members(program_.file) / 2, *time / 2);
}

/// Places the last step of each test with `races_detection` half the failure detection time after its first
/// step, which kills a node. That node has then been silent for a while, but is not yet reported dead.
void FixedTests::aim(std::span<Test> tests) {
  for (Test& test : tests) {
    if (!test.races_detection || tester_.has_stopped_here()) continue;
    if (death_) {
      death_->test.budget = tester_.budget_by_time(*death_);
      if (!tester_.plan.has(death_->name)) recorder_.leave_uncounted(death_->name);
      if (const std::optional<Confirmation> run = tester_.confirmer.test(*death_))
        note_detection(run->before_wait);
    }
    if (tester_.detection)
      test.test.steps.back().set_at(test.test.steps.front().at() +
                                    (*tester_.detection / 2 / kMillisecond + 1) * kMillisecond);
  }
}

void FixedTests::plan(const std::vector<Test>& tests) {
  std::vector<std::string> names;
  names.reserve(tests.size() + 1);
  for (const Test& test : tests) names.push_back(test.name);
  if (tester_.plan.rounds != 0U || !tester_.plan.only.empty()) names.emplace_back(kSearch);
  recorder_.plan(names);
  for (const std::string& name : names)
    if (!tester_.plan.has(name)) recorder_.leave_out(name);
}

/// Adds the tests that `--only` names and that a plain `try` does not run, because they belong only to the
/// standard suite of `check`. Throws `InputError` for an unknown name.
void FixedTests::add_chosen(std::vector<Test>& tests, const ProgramUnderTest& seen) const {
  for (const std::string& name : tester_.plan.only)
    if (name != kSearch && !std::ranges::contains(tests, name, &Test::name)) test_named(name, seen, 1);
  std::ranges::move(
      chosen_standard_tests(tester_.runner, program_, tester_.plan.seed, tester_.plan.only, tester_.listener),
      std::back_inserter(tests));
}

void FixedTests::check_pair(std::vector<Test>& tests, const Test& fault_free_test) const {
  std::optional<std::string> why_not;
  for (Test& test : tests) {
    if (!test.is_pair || !test.why_not.empty()) continue;
    if (!why_not) why_not = why_no_pair(fault_free_test, tester_).value_or("");
    test.why_not = *why_not;
  }
}

/// Removes the first test, which has already run, and those that `--only` excludes.
void FixedTests::keep_chosen(std::vector<Test>& tests) const {
  tests.erase(tests.begin());
  std::erase_if(tests, [this](const Test& test) { return !tester_.plan.has(test.name); });
}

/// Records a test's result. With `--only`, a test without a verdict makes the command inconclusive.
void FixedTests::end(const std::string& name, record::TestRecord test) {
  if (!tester_.plan.only.empty() && test.end == TestEnd::untested) test.end = TestEnd::undecided;
  recorder_.end_test(name, std::move(test));
}

/// Runs and evaluates the fault-free test, and stores its measurements in `tester_`. Returns nothing if the
/// other tests are not worth running.
std::optional<metrics::Outcome> FixedTests::run_fault_free(const Test& entry) {
  runner::ProgressLine line(tester_.listener);
  line.say("trying " + entry.name);
  metrics::Outcome outcome = runner::run_once(tester_.runner, tester_.confirmer.scenario_for(entry));
  if (outcome.interrupted) return {};
  trial_.has_virtual_time = !outcome.lag;
  if (tester_.plan.shard && !trial_.has_virtual_time)
    throw CannotRun("the program has no virtual time on this machine, and a search needs it");
  const std::optional<Confirmation> confirmed =
      tester_.confirmer.confirm(entry, TestResult(entry, program_, std::move(outcome)));
  if (!confirmed) return {};
  const TestResult& fault_free = confirmed->before_wait;
  outcome = fault_free.outcome;
  tester_.fault_free_work = fault_free.run_result().work;
  tester_.fault_free_phrases = fault_free.run_result().phrases;
  tester_.traffic = fault_free.run_result().traffic;
  tester_.pace = MessagePace(fault_free.scenario, outcome);
  want_features_of(program_, fault_free.run_result().builds,
                   trial_.has_virtual_time && tester_.plan.has(kSearch), recorder_);
  recorder_.set_conditions(
      tester_.plan.conditions +
      (fault_free.run_result().builds.contains(SanitizerBuild::with_detector) ? ", with a detector" : ""));
  tester_.work_per_second =
      tester_.fault_free_work / static_cast<std::uint64_t>(outcome.duration / kSecond + 1);
  if (fault_free.run_result().cut_short && !fault_free.fails()) {
    give_up(entry, outcome);
    return {};
  }
  // This test runs even if `--only` excludes it, since it measures the program. It then counts only if it
  // finds a bug.
  if (!tester_.plan.has(entry.name) && fault_free.bugs.empty()) {
    recorder_.leave_uncounted(entry.name);
    return outcome;
  }
  const record::TestRecord test = evaluate(*confirmed);
  if (const std::string waste = waste_in(entry, outcome);
      !waste.empty() && !program_.server() && trial_.first_new() == nullptr)
    tester_.warn("many-messages", *confirmed, waste);
  is_slow_ = recorder_.facts().bugs.contains({record::CoverageItem::Category::warning, checks::kSlow.name});
  end(entry.name, test);
  if (tester_.has_stopped_here()) return {};
  return outcome;
}

/// Records that the fault-free run used up its work limit. Nodes that do so without faults would do it in
/// every run.
void FixedTests::give_up(const Test& fault_free, const metrics::Outcome& outcome) {
  recorder_.end_test(
      fault_free.name,
      {TestEnd::undecided,
       fmt::format("not tested: the nodes cause a traffic storm, and sent {} messages in {} without faults; "
                   "does a node answer each answer?",
                   outcome.messages.sent, format_duration(outcome.duration / kMillisecond * kMillisecond))});
}

/// Warns the user if the remaining tests will take long, judging by `fault_free`, the wall time of the
/// fault-free test. The estimate is an upper bound for two reasons. For a Maelstrom program in virtual time,
/// that test took two runs. And its time includes the cluster's startup, which does not grow with a test's
/// size.
void FixedTests::report_time_estimate(Duration fault_free, std::uint64_t fault_free_size,
                                      const std::vector<Test>& tests) {
  constexpr double kLong = 40;
  constexpr double kOfSearch = 6;
  double runs = 0;
  for (const Test& test : tests)
    runs += program_.server() ? static_cast<double>(test.size()) / static_cast<double>(fault_free_size) : 1;
  if (trial_.has_virtual_time && !program_.server()) runs += kOfSearch;
  const double one = static_cast<double>(fault_free) / kSecond;
  if (one * runs > kLong)
    tester_.listener.takes_long(
        fmt::format("this program is slow: a run without faults took {}, so the next {} may take up to {} "
                    "on one processor",
                    runner::in_words(one), format_count(tests.size(), "test"), runner::in_words(one * runs)));
}

void FixedTests::take(const Test& test, runner::Runs run) {
  if (!run.thrown) {
    std::optional<Confirmation> confirmed =
        tester_.confirmer.confirm(test, TestResult(test, program_, std::move(run.outcome).value()));
    end(test.name, confirmed
                       ? evaluate(*std::move(confirmed))
                       : record::TestRecord{TestEnd::undecided, "not tested: its cluster could not run"});
  } else if (test.has_late_nodes() && runner::outcome_unless_refused(run) == nullptr) {
    end(test.name,
        {TestEnd::untested, "does not apply: the other nodes form no cluster without the late one"});
  } else if (recorder_.has_new_failure()) {
    end(test.name, {TestEnd::untested, "not tested: its cluster could not run"});
  } else {
    evaluate_refused(test, run.thrown);
  }
}

/// Whether a failed join test passes if all nodes know all peers from the start. A program with a fixed peer
/// list is correct, although no unlisted node can join it.
bool FixedTests::passes_if_listed(const Test& test) {
  if (!test.has_late_nodes() || !scenario::knows_only_listed_peers(program_.file.programs)) return false;
  Test listed = test;
  std::ranges::find(listed.test.steps, scenario::Effect::joins, &testgen::TestStep::effect)
      ->set("peers", "all");
  const std::optional<Confirmation> run = tester_.confirmer.test(listed);
  // The program does not even start unless all its listed peers are up.
  if (!run || run->result.outcome.duration == 0) return true;
  return !run->result.fails();
}

/// Handles a test that could not run. If two releases each run alone, but form no cluster together, that is a
/// failure. Any other error is rethrown, and ends the command.
void FixedTests::evaluate_refused(const Test& test, const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const CannotRun& error) {
    if (test.name != kOldAndNew) throw;
    const std::string alone = how_each_does_alone(tester_.runner, program_, test);
    if (alone != kEachPasses) throw;
    std::string_view why = error.what();
    why = why.substr(0, why.find('\n'));
    // A final ':' means that the last clause introduces further lines of the message. Those were just
    // removed, so remove the clause too.
    if (why.ends_with(':')) why = why.substr(0, why.rfind(';'));
    tester_.note_failure(
        {.test = test,
         .bug = {record::CoverageItem::Category::failure, std::string(record::kNoCluster)},
         .can_shrink = false,
         .has_run = false},
        {.kind = std::string(record::kNoCluster), .text = fmt::format("{}. {}", why, capitalized(alone))},
        true);
    recorder_.end_test(test.name, {TestEnd::flawed});
  }
}

record::TestRecord FixedTests::evaluate(Confirmation run) {
  work_ += run.before_wait.run_result().work;
  if (run.test.name == kDeadNode) note_detection(run.before_wait);
  if (trial_.has_virtual_time && !run.result.fails() && needs_longer_fault(run, tester_))
    if (std::optional<Confirmation> longer = run_with_longer_fault(run, tester_)) run = *std::move(longer);
  if (!run.result.fails()) slow_membership_.inspect(run);
  const std::optional<std::string> why_not =
      run.test.is_pair && run.result.fails() ? why_no_pair(run, tester_) : std::nullopt;
  // Record no result: with more time, the cluster might have recovered.
  if (tester_.runner.interrupted()) return {};
  if (why_not) return {TestEnd::untested, "does not apply: " + *why_not};
  const Test& entry = run.test;
  const TestResult& last = run.result;
  tester_.note_rare_lines(entry, last);
  note_coverage(entry, last, tester_.plan, recorder_);
  record::TestRecord test = {TestEnd::flawed};
  if (!last.fails()) {
    test = evaluate_passed(run);
  } else if (run.end == Confirmation::End::still_recovering) {
    test = {entry.only_warns() ? TestEnd::untested : TestEnd::undecided,
            fmt::format("not tested: after {} without faults, nodes were still catching up",
                        format_duration(run.waited.value().recovery_period))};
  } else if (entry.warns == Warns::always && may_have_given_up(entry, last)) {
    const std::string why = ". This test only warns, since many programs leave a failed join to a supervisor";
    const verdict::Failure& bug = last.bugs.front();
    tester_.warn(bug.signature(), run, what_failed(bug, last) + why, true, failure_in_brief(bug, last) + why);
    return test;
  } else if (entry.warns == Warns::if_too_large && !last.is_severe()) {
    tester_.warn(
        last.bugs.front().signature(), run,
        fmt::format("with {} nodes in all, {}", entry.test.nodes, what_failed(last.bugs.front(), last)),
        true);
  } else if (!last.is_severe() && passes_if_listed(entry)) {
    tester_.warn(last.bugs.front().signature(), run,
                 "the nodes take in only peers that they were started with: " + last.bugs.front().text(),
                 true);
    return test;
  } else {
    tester_.note_bugs(run);
  }
  // A two-node test reports no warnings, since its nodes may still call the absent peers of a hard-coded
  // list.
  if (!entry.is_pair) tester_.warn(run);
  // If the test has no verdict, other runs that pass with the same kinds of fault can make up for it. They
  // cannot if an error in the description, such as a failing jq filter, kept a check from running, since that
  // may have hidden a bug.
  if (test.end == TestEnd::undecided && last.run_result().description_error.empty())
    test.stands_for = faults_to_survive(entry);
  return test;
}

/// Returns the record of a test without a new failure. A test whose fault had nothing to hit is `untested`:
/// not a pass, but without effect on the verdict.
record::TestRecord FixedTests::evaluate_passed(const Confirmation& run) {
  const Test& test = run.test;
  const TestResult& result = run.result;
  const bool is_late = run.waited.has_value();
  const std::vector<metrics::FaultHits>& faults = result.outcome.faults;
  // A join always counts as a hit, so it is no evidence that the test's other fault hit.
  const bool has_hit = std::ranges::any_of(faults, [&faults](const metrics::FaultHits& fault) {
    return fault.hit > 0 &&
           (faults.size() != 2 || faults::kind_named(fault.kind).known.effect != scenario::Effect::joins);
  });
  tester_.note_bugs(run);
  if (!result.is_evaluated() || result.run_result().busy) {
    const bool decides =
        !test.only_warns() && (result.is_missing_verdict() || (test.name != kMixed && !test.may_not_apply));
    return {decides ? TestEnd::undecided : TestEnd::untested,
            "not tested: " + why_untested(result.evaluation) + refusals_in(result)};
  }
  if (result.run_result().too_many_nodes_crashed)
    return {TestEnd::untested, "not tested: a known crash left no cluster to check"};
  if (!result.bugs.empty()) {
    note_survival(run.result, tester_.recorder.facts());
    return {TestEnd::flawed};
  }
  if (const std::optional<std::string> why = checks::why_no_write_met(result.run_result(), result.scenario);
      has_hit && why)
    return {test.only_warns() ? TestEnd::untested : TestEnd::undecided, "not tested: " + *why};
  if (const auto broken = checks::broken_requests(result.run_result()); !broken.empty())
    return {TestEnd::untested, "not tested: " + broken.begin()->second};
  if (const std::optional<std::string> why = why_no_bound(test, result))
    return {TestEnd::untested, "not tested: " + *why};
  if (!test.test.steps.empty() && !has_hit && !result.loses_versions()) {
    const bool has_no_traffic = !test.idle_text.empty() && faults.size() == 1 && faults[0].eligible == 0;
    return {TestEnd::untested,
            result.outcome.messages.sent == 0 ? "does not apply: nodes sent each other no messages"
            : has_no_traffic
                ? fmt::format("does not apply: nodes sent each other {} in {}", test.idle_text,
                              format_duration(test.test.steps[0].length().value_or(result.outcome.duration)))
                : "no node noticed the fault: it hit no message"};
  }

  if (is_late || result.loses_versions() || has_wrong_keys(result.run_result()))
    note_survival(run.result, tester_.recorder.facts());
  if (has_wrong_keys(result.run_result()) && !result.loses_versions()) return {TestEnd::flawed};
  const std::string text = (is_late ? how_it_held_late(run) : what_held(test, result)) + test.remark;
  if (result.loses_versions()) {
    tester_.warn(signature_of_loss(result), run, text, true, of_versions(test, result.outcome));
    return {TestEnd::flawed};
  }
  const bool is_idle = result.outcome.versions.empty() && goes_unnoticed(test, result);
  return {is_idle ? TestEnd::untested : TestEnd::passed, text, in_brief(test, result, run.waited)};
}

std::string FixedTests::how_it_held_late(const Confirmation& run) const {
  if (program_.has_members() || program_.has_agree() || program_.is_map() || run.result.loses_versions())
    return what_held(run.test, run.result) + "; the cluster recovered only " + how_late(run.waited.value());
  return "all writes reached all nodes, but only " + how_late(run.waited.value()) + refusals_in(run.result);
}

}  // namespace hearsay::search
