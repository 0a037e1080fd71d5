// The search of `hearsay try`: drawn runs, until one fails.

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "questions/try/draws.hpp"
#include "questions/try/row_text.hpp"
#include "questions/try/tester.hpp"

namespace hearsay::questions {
namespace {

class Search final : private runner::Watch {
 public:
  explicit Search(Tester& tester) : tester_(tester), plan_(tester.plan), half_(plan_.time / 2) {}

  void run() {
    constexpr std::uint64_t kAtATime = 64;
    const std::uint64_t most = plan_.rounds.value_or(std::numeric_limits<std::uint64_t>::max());
    runner::ProgressLine line(tester_.listener);
    while (rounds_done_ < most && !tester_.trial.failure && !interrupted() && !tester_.runner.interrupted()) {
      std::vector<TestCase> tests;
      std::vector<std::uint64_t> rounds;
      for (std::uint64_t round = rounds_done_; tests.size() < kAtATime && round < most; ++round)
        if (TestCase test = test_of(round); is_affordable(test)) {
          tests.push_back(std::move(test));
          rounds.push_back(round);
        }
      if (tests.empty()) break;
      std::optional<std::pair<TestCase, TestResult>> failed;
      const auto take = [&](std::size_t i, runner::Runs run) {
        rounds_done_ = rounds[i] + 1;
        line.say(fmt::format("searching: {} runs done", rounds_done_.load()));
        if (std::optional<TestResult> failure = note_unless_failed(tests[i], std::move(run)))
          failed.emplace(tests[i], *std::move(failure));
        else if (!tester_.runner.interrupted())
          tester_.listener.searched(rounds_done_, reach_.runs());
        return !failed;
      };
      tester_.runner.run_each(tester_.scenarios_of(tests), take, *this);
      if (failed) judge_failed(failed->first, failed->second);
    }
    if (tester_.trial.failure || reach_.runs() + reach_.unjudged() == 0) return;
    const TryLine::Kind held = reach_.lossy() > 0 ? TryLine::Kind::warning : TryLine::Kind::passed;
    tester_.tell(reach_.runs() > 0 ? held : TryLine::Kind::untested, kSearch,
                 reach_.text() + (slowest_.empty() ? "" : "; in the slowest, nodes agreed " + slowest_));
  }

 private:
  bool interrupted() override {
    return rounds_done_ >= plan_.least_rounds && tester_.limit.interrupted() && half_.interrupted();
  }

  /// A program that works a lot even without faults gets a greater budget.
  TestCase test_of(std::uint64_t round) const {
    TestCase test =
        drawn_test(tester_.subject, seed_of_round(plan_.seed, plan_.shard.value_or(Shard{}).piece(round)));
    if (const std::vector<Duration>& timeouts = tester_.timeouts; !timeouts.empty())
      aim_at_timeout(
          test, timeouts[faults::Draw(Key(test.seed, "timeouts")).number("which", 0, timeouts.size() - 1)]);
    test.clients.quiet = std::max(test.clients.quiet.value_or(0), tester_.quiet);
    const std::uint64_t budget = budget_of_round(tester_.subject, test.seed);
    test.clients.budget =
        budget == 0 ? tester_.budget_by_time(test) : (test.is_extra ? 4 : 1) * budget + 2 * tester_.calm_work;
    return test;
  }

  /// A very long run may take about a quarter of the search. Steps stand for time, so that each machine makes
  /// the same runs.
  bool is_affordable(const TestCase& test) const {
    constexpr std::uint64_t kStepsInSecond = 20'000;
    const auto seconds = static_cast<std::uint64_t>(plan_.time / kSecond);
    return !test.is_extra ||
           tester_.work_of_second * size_of(test) / kUsualNodes <= kStepsInSecond * seconds / 4;
  }

  /// Returns the result of a run that failed.
  std::optional<TestResult> note_unless_failed(const TestCase& test, runner::Runs run) {
    try {
      if (run.thrown) std::rethrow_exception(run.thrown);
    } catch (const CannotRun& error) {
      if (test.has_late_nodes()) return {};
      if (tester_.warned.emplace("cannot run").second)
        tester_.tell(TryLine::Kind::warning, kSearch,
                     fmt::format("a run with {} is left out: {}", in_short(test), error.what()));
      reach_.add_unjudged();
    }
    if (!run.outcome || run.outcome->interrupted) return {};
    TestResult result(test, tester_.subject, *std::move(run.outcome));
    if (result.fails()) return result;
    if (result.is_judged())
      note_pass(test, result);
    else if (!test.may_not_apply || result.found().cut_short)
      reach_.add_unjudged();
    return {};
  }

  void note_pass(const TestCase& test, const TestResult& result) {
    ++tester_.trial.runs;
    reach_.add(test, result);
    if (!test.only_crashes_fail) tester_.note_pass(test, result);
    tester_.warn(test, result);
  }

  void judge_failed(const TestCase& test, const TestResult& result) {
    const Waited waited = tester_.wait_for(test, result);
    if (waited.end == Waited::End::unknown) return reach_.add_unjudged();
    if (waited.end == Waited::End::agrees) {
      slowest_ = how_late(waited);
      return note_pass(test, waited.result);
    }
    tester_.tell_failure(test, fmt::format("with {}: {}", in_short(test), what_failed(waited.result)));
    tester_.note_failure(test, waited);
  }

  Tester& tester_;
  const TryPlan& plan_;
  runner::TimeLimit half_;
  std::atomic<std::uint64_t> rounds_done_ = plan_.rounds_before;  // runs ask for it from their threads
  Reach reach_;
  std::string slowest_;  // how long the slowest run needed, in words
};

}  // namespace

void search(Tester& tester) { Search(tester).run(); }

}  // namespace hearsay::questions
