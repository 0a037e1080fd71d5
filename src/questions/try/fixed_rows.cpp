// Runs the fixed tests of `hearsay try`, and gives each its row.

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <exception>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "base/units.hpp"
#include "checks/flaws.hpp"
#include "questions/try/changes.hpp"
#include "questions/try/profile.hpp"
#include "questions/try/releases.hpp"
#include "questions/try/row_text.hpp"
#include "questions/try/suite.hpp"
#include "questions/try/tester.hpp"

namespace hearsay::questions {
namespace {

/// In real time: how long a version may take. A program that gossips rarely needs longer under loss.
Duration deadline_for(const measure::Outcome& calm) {
  const auto slowest = measure::latency(measure::summarize(calm), 1);
  return std::clamp<Duration>(4 * slowest.value_or(0) / kSecond * kSecond, kUsualDeadline,
                              4 * kUsualDeadline);
}

class FixedRows {
 public:
  explicit FixedRows(Tester& tester)
      : tester_(tester), trial_(tester.trial), subject_(tester.subject), line_(tester.listener) {}

  bool run() {
    constexpr std::uint64_t kWorkOfNode = 100'000;
    std::vector<TestCase> tests = fixed_tests(subject_, tester_.plan.seed);
    const std::uint64_t budget = kWorkOfNode * tests.front().nodes;
    tests.front().clients.budget = budget;
    const auto begin = std::chrono::steady_clock::now();
    const std::optional<measure::Outcome> calm = run_calm(tests.front());
    if (!calm) return false;
    tests.erase(tests.begin());
    tell_time(std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count(), tests.size());
    if (trial_.has_virtual_time && tester_.warned.contains(checks::kSlow.kind))
      tester_.quiet = 2 * kUsualDeadline;
    for (TestCase& test : tests) {
      test.clients.budget =
          subject_.profile->never_rests ? tester_.budget_by_time(test) : budget + 10 * tester_.calm_work;
      if (!trial_.has_virtual_time) {
        test.deadline = deadline_for(*calm);
      } else if (subject_.profile->has_clients) {
        test.clients.quiet = tester_.quiet;
        test.clients.timed = test.latency != kFastLinks;  // timing takes a second run
      }
    }
    for (const TestCase& test : tests)
      if (!test.why_not.empty()) tester_.tell(Kind::untested, test.name, "does not apply: " + test.why_not);
    std::erase_if(tests, [](const TestCase& test) { return !test.why_not.empty(); });
    const auto others = tests.begin() + (subject_.from.empty() ? 0 : kRowsOfReleases);
    run_all({tests.begin(), others});
    if (!trial_.failure) run_all({others, tests.end()});  // else all would fail for the same reason
    return trial_.has_virtual_time && !trial_.failure;
  }

 private:
  using Kind = TryLine::Kind;

  /// Returns nothing if the other tests are not worth a run.
  std::optional<measure::Outcome> run_calm(const TestCase& test) {
    line_.say("trying " + test.name);
    measure::Outcome outcome = runner::run_once(tester_.runner, scenario_of(test, subject_));
    if (outcome.interrupted) return {};
    trial_.has_virtual_time = !outcome.lag;
    if (tester_.plan.shard && !trial_.has_virtual_time)
      throw CannotRun("the program has no virtual time on this machine, and a search needs it");
    const TestResult calm(test, subject_, outcome);
    tester_.calm_work = calm.found().work;
    tester_.work_of_second = tester_.calm_work / static_cast<std::uint64_t>(outcome.duration / kSecond + 1);
    if (calm.found().cut_short && !calm.fails()) {
      give_up(test, outcome);
      return {};
    }
    judge(test, calm);
    if (trial_.failure) return {};
    if (const std::string waste = waste_in(test, outcome); !waste.empty() && !subject_.profile->never_rests)
      tester_.tell(Kind::warning, "", waste);
    return outcome;
  }

  /// Nodes that work without end even without faults would use up the budget of every run.
  void give_up(const TestCase& calm, const measure::Outcome& outcome) {
    tester_.tell(
        Kind::untested, calm.name,
        fmt::format("not tested: the nodes do not come to rest, and sent {} messages in {} without faults; "
                    "does a node answer each answer?",
                    outcome.messages.sent, format_duration(outcome.duration / kMillisecond * kMillisecond)));
    tester_.undecided.push_back(calm);
  }

  /// `calm`: the seconds that the first test took. In virtual time it had two runs, and others go in
  /// parallel.
  void tell_time(double calm, std::size_t tests) {
    constexpr double kLong = 15;
    const double rest = trial_.has_virtual_time
                            ? calm / 2 * static_cast<double>(tests + tester_.plan.least_rounds)
                            : calm * static_cast<double>(tests);
    if (rest > kLong) tester_.listener.takes_long(runner::in_words(rest));
  }

  /// A test that fails, or whose fault hits nothing, needs further runs. So it waits until all tests have
  /// run, and those after it wait, too.
  void run_all(const std::vector<TestCase>& tests) {
    std::vector<std::pair<const TestCase*, TestResult>> waiting;
    std::exception_ptr thrown;
    const TestCase* refused = nullptr;
    std::vector<const TestCase*> unformed;
    const auto take = [&](std::size_t i, runner::Runs run) {
      if (run.thrown && tests[i].has_late_nodes() && runner::outcome_unless_refused(run) == nullptr &&
          !tester_.runner.interrupted()) {
        unformed.push_back(&tests[i]);
        return true;
      }
      if (run.thrown && !tester_.runner.interrupted()) {
        thrown = run.thrown;
        refused = &tests[i];
      }
      if (run.thrown || !run.outcome || run.outcome->interrupted) return false;
      TestResult result(tests[i], subject_, *std::move(run.outcome));
      if (trial_.has_virtual_time && (!waiting.empty() || result.fails() || misses(tests[i], result)))
        waiting.emplace_back(&tests[i], std::move(result));
      else
        judge(tests[i], result);
      if (i + 1 < tests.size())
        line_.say("trying " + tests[i + 1].name,
                  static_cast<double>(i + 2) / static_cast<double>(tests.size() + 1));
      return true;
    };
    runner::Watch watch;
    tester_.runner.run_each(tester_.scenarios_of(tests), take, watch);
    if (refused != nullptr) return judge_refused(*refused, thrown);
    for (const auto& [test, result] : waiting) judge(*test, result);
    for (const TestCase* test : unformed)
      tester_.tell(Kind::untested, test->name,
                   "does not apply: the other nodes form no cluster without the late one");
  }

  /// A program with a fixed list of peers is correct, though no stranger can join it.
  bool passes_if_listed(const TestCase& test) {
    if (!test.has_late_nodes() || !subject_.lists_peers) return false;
    const TestCase listed = with_all_listed(test);
    runner::Watch watch;
    const runner::Runs run = tester_.runner.run({scenario_of(listed, subject_)}, watch);
    const measure::Outcome* const outcome = runner::outcome_unless_refused(run);
    if (outcome == nullptr) return true;  // it does not even start without all of them
    const TestResult result(listed, subject_, *outcome);
    return !result.fails() || !tester_.wait_for(listed, result).result.fails();
  }

  /// Two releases that run alone, but form no cluster together, fail. Every other refusal ends the trial.
  void judge_refused(const TestCase& test, const std::exception_ptr& thrown) {
    try {
      std::rethrow_exception(thrown);
    } catch (const CannotRun& error) {
      if (test.old != TestCase::Old::half || !test.faults.empty()) throw;
      const std::string alone = how_each_does_alone(tester_.runner, subject_, test);
      if (alone != kEachPasses) throw;
      const std::string_view why = error.what();
      tester_.tell(Kind::failed, test.name, fmt::format("{}; {}", why.substr(0, why.find('\n')), alone));
      trial_.failure = Counterexample{.test = test, .kind = "no-cluster", .has_run = false};
    }
  }

  /// Whether the nodes sent messages, but the faults hit none.
  static bool misses(const TestCase& test, const TestResult& result) {
    const std::vector<measure::Evidence>& faults = result.outcome.faults;
    return !test.faults.empty() && result.is_judged() && result.outcome.messages.sent > 0 &&
           std::ranges::none_of(faults, [](const measure::Evidence& fault) { return fault.hit > 0; });
  }

  /// A program that rarely talks needs faults that last until it does. Returns nothing if the run has no
  /// result.
  std::optional<TestResult> run_aimed(TestCase& test, const TestResult& missed) {
    line_.say(test.name + ": aiming at the traffic");
    const Duration length = (missed.outcome.duration / kSecond + 1) * kSecond;
    test.clients.budget = 4 * std::max(test.clients.budget.value_or(0), missed.found().work);
    test.clients.quiet = std::max(test.clients.quiet.value_or(0), tester_.quiet);
    for (PlannedFault& fault : test.faults) fault.length = std::max(fault.length.value_or(0), length);
    runner::Watch watch;
    const runner::Runs run = tester_.runner.run({scenario_of(test, subject_)}, watch);
    const measure::Outcome* const outcome = runner::outcome_unless_refused(run);
    return outcome == nullptr ? std::nullopt : std::optional(TestResult(test, subject_, *outcome));
  }

  void judge(TestCase test, TestResult result) {
    ++trial_.runs;
    std::optional<Waited> waited;
    for (const bool may_aim : {true, false}) {
      waited.reset();
      if (result.fails() && trial_.has_virtual_time && !test.only_warns)
        result = waited.emplace(tester_.wait_for(test, result)).result;
      const bool has_other_traffic =
          !test.if_idle.empty() &&
          result.outcome.messages.sent >= static_cast<std::uint64_t>(result.outcome.duration / kSecond);
      if (!may_aim || !trial_.has_virtual_time || result.fails() || !misses(test, result) ||
          has_other_traffic)
        break;
      std::optional<TestResult> aimed = run_aimed(test, result);
      if (!aimed) break;
      result = *std::move(aimed);
    }
    if (!result.fails()) {
      judge_held(test, result, waited);
    } else if (test.only_warns) {
      tester_.tell(Kind::warning, test.name,
                   fmt::format("with {} nodes in all, {}", test.nodes, what_failed(result)));
    } else if (waited && waited->end == Waited::End::unknown && waited->has_progress) {
      tester_.tell(Kind::untested, test.name,
                   fmt::format("not tested: after {} without faults, nodes were still catching up",
                               format_duration(waited->quiet)));
      tester_.undecided.push_back(test);
    } else if (passes_if_listed(test)) {
      return tester_.tell(
          Kind::warning, test.name,
          "the nodes take in only peers that they were started with: " + result.failures.front().text());
    } else {
      tester_.tell_failure(test, what_failed(result));
      if (waited) tester_.note_failure(test, *waited);
      if (!trial_.failure) trial_.failure = Counterexample{test};
    }
    tester_.warn(test, result);
  }

  /// A row whose fault has nothing to break is no pass, but it leaves the verdict alone.
  void judge_held(TestCase test, const TestResult& result, const std::optional<Waited>& waited) {
    const std::vector<measure::Evidence>& faults = result.outcome.faults;
    const bool has_hit =
        std::ranges::any_of(faults, [](const measure::Evidence& fault) { return fault.hit > 0; });
    if (waited) test.clients.quiet = waited->quiet;
    if (!result.is_judged() || result.found().busy) {
      tester_.tell(Kind::untested, test.name,
                   "not tested: " + why_untested(result.judgement) + refusals_in(result));
      if (test.name != kMixed && !test.only_warns && (!test.may_not_apply || result.found().cut_short))
        tester_.undecided.push_back(test);
    } else if (!test.faults.empty() && !has_hit && !result.loses_versions()) {
      const bool lacks_traffic = !test.if_idle.empty() && faults.size() == 1 && faults[0].eligible == 0;
      tester_.tell(Kind::untested, test.name,
                   result.outcome.messages.sent == 0 ? "nothing to break: nodes sent each other no messages"
                   : lacks_traffic ? "nothing to break: nodes sent each other " + test.if_idle
                                   : "no node noticed the fault: it hit no message");
    } else {
      const bool is_idle = result.outcome.versions.empty() && goes_unnoticed(test, result);
      tester_.tell(result.loses_versions() ? Kind::warning
                   : is_idle               ? Kind::untested
                                           : Kind::passed,
                   test.name, waited ? how_it_held_late(test, *waited) : what_held(test, result));
      if (waited || result.loses_versions()) tester_.note_pass(test, result);
    }
  }

  std::string how_it_held_late(const TestCase& test, const Waited& waited) const {
    if (subject_.has_members || subject_.has_agree || subject_.is_map() || waited.result.loses_versions())
      return what_held(test, waited.result) + "; all was well only " + how_late(waited);
    return "all versions on all nodes, but only " + how_late(waited) + refusals_in(waited.result);
  }

  Tester& tester_;
  Trial& trial_;
  const Subject& subject_;
  runner::ProgressLine line_;
};

}  // namespace

bool run_fixed_tests(Tester& tester) { return FixedRows(tester).run(); }

}  // namespace hearsay::questions
