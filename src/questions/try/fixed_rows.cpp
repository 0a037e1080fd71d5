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
    const measure::Outcome outcome = runner::run_once(tester_.runner, scenario_of(test, subject_));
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

  /// A test that fails needs further runs. So it waits until all tests have run, and those after it wait,
  /// too.
  void run_all(const std::vector<TestCase>& tests) {
    std::vector<std::pair<const TestCase*, TestResult>> waiting;
    std::exception_ptr thrown;
    const TestCase* refused = nullptr;
    const auto take = [&](std::size_t i, runner::Runs run) {
      if (run.thrown && !tester_.runner.interrupted()) {
        thrown = run.thrown;
        refused = &tests[i];
      }
      if (run.thrown || !run.outcome || run.outcome->interrupted) return false;
      TestResult result(tests[i], subject_, *std::move(run.outcome));
      if (trial_.has_virtual_time && (!waiting.empty() || result.fails()))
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

  void judge(const TestCase& test, const TestResult& result) {
    ++trial_.runs;
    if (!result.fails()) {
      judge_held(test, result);
    } else if (trial_.has_virtual_time) {
      judge_failed(test, result);
    } else {
      tester_.tell_failure(test, what_failed(result));
      if (!trial_.failure) trial_.failure = Counterexample{test};
    }
    tester_.warn(test, result);
  }

  void judge_held(const TestCase& test, const TestResult& result) {
    const std::vector<measure::Evidence>& faults = result.outcome.faults;
    const bool has_hit =
        std::ranges::any_of(faults, [](const measure::Evidence& fault) { return fault.hit > 0; });
    const bool is_judged = result.is_judged();
    if (is_judged && !test.if_idle.empty() && faults.size() == 1 && faults[0].eligible == 0) {
      tester_.tell(Kind::untested, test.name, "nothing to break: nodes sent each other " + test.if_idle);
    } else if (is_judged && result.loses_versions()) {
      tester_.tell(Kind::warning, test.name, what_held(test, result));
      tester_.note_pass(test, result);
    } else if (is_judged && !test.faults.empty() && result.outcome.messages.sent == 0 && !has_hit) {
      tester_.tell(Kind::untested, test.name, "nothing to break: nodes sent each other no messages");
    } else if (result.judgement.verdict == verdict::Verdict::pass ||
               (is_judged && test.name == kMixed && has_hit)) {
      tester_.tell(Kind::passed, test.name, what_held(test, result));
    } else {
      tester_.tell(Kind::untested, test.name, "not tested: " + why_untested(result.judgement));
      if (test.name != kMixed) tester_.undecided.push_back(test);
    }
  }

  void judge_failed(const TestCase& test, const TestResult& result) {
    const Waited waited = tester_.wait_for(test, result);
    if (waited.end == Waited::End::agrees) {
      judge_slow(test, waited);
    } else if (waited.end == Waited::End::unknown && waited.has_progress) {
      tester_.tell(Kind::untested, test.name,
                   fmt::format("not tested: after {} without faults, nodes were still catching up",
                               format_duration(waited.quiet)));
      tester_.undecided.push_back(test);
    } else {
      tester_.tell_failure(test, what_failed(waited.result));
      tester_.note_failure(test, waited);
    }
  }

  void judge_slow(TestCase test, const Waited& waited) {
    const TestResult& result = waited.result;
    test.clients.quiet = waited.quiet;
    tester_.tell(result.loses_versions() ? Kind::warning : Kind::passed, test.name,
                 subject_.has_members || result.loses_versions()
                     ? what_held(test, result) + "; all was well only " + how_late(waited)
                     : "all versions on all nodes, but only " + how_late(waited));
    tester_.note_pass(test, result);
    const auto has_missed = [](const measure::Evidence& fault) { return fault.hit == 0; };
    if (test.name != kMixed && std::ranges::any_of(result.outcome.faults, has_missed) &&
        result.outcome.messages.sent > 0)
      tester_.undecided.push_back(test);
  }

  Tester& tester_;
  Trial& trial_;
  const Subject& subject_;
  runner::ProgressLine line_;
};

}  // namespace

bool run_fixed_tests(Tester& tester) { return FixedRows(tester).run(); }

}  // namespace hearsay::questions
