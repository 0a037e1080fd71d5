// Runs the fixed tests of `hearsay try`, and gives each its row.

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <exception>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "base/shown.hpp"
#include "base/units.hpp"
#include "checks/beliefs.hpp"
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

class LimitOfEach final : public runner::Watch {
 public:
  explicit LimitOfEach(std::optional<Duration> most) : most_(most) {}
  std::optional<Duration> limit_of_each() const override { return most_; }

 private:
  std::optional<Duration> most_;
};

class FixedRows {
 public:
  explicit FixedRows(Tester& tester)
      : tester_(tester), trial_(tester.trial), subject_(tester.subject), line_(tester.listener) {}

  bool run() {
    constexpr std::uint64_t kWorkOfNode = 100'000;
    std::vector<TestCase> tests = fixed_tests(subject_, tester_.plan.seed);
    const std::uint64_t budget = kWorkOfNode * tests.front().nodes;
    tests.front().clients.budget = budget;
    const Duration used_before = runner::processor_time_of_programs();
    const std::optional<measure::Outcome> calm = run_calm(tests.front());
    if (!calm) return false;
    const Duration calm_time = stopwatch_.passed();
    const std::uint64_t calm_size = size_of(tests.front());
    calm_messages_ = calm->messages.sent;
    tests.erase(tests.begin());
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
    const std::vector<TestCase> dropped =
        drop_for_slow_server(tests, runner::processor_time_of_programs() - used_before);
    tell_time(calm_time, calm_size, tests);
    const auto others = tests.begin() + (subject_.from.empty() ? 0 : kRowsOfReleases);
    const auto extras = std::ranges::find(tests, true, &TestCase::is_extra);
    const Duration most = std::max({2 * kUsualTime, 2 * tester_.plan.time, 20 * calm_time});
    run_all({tests.begin(), others}, most);
    if (trial_.failure) return false;  // all others would fail for the same reason
    run_all({others, extras}, most);
    if (trial_.failure) return false;
    run_all({extras, tests.end()}, std::max({kUsualTime, tester_.plan.time, 2 * stopwatch_.passed()}));
    for (const TestCase& test : dropped) trial_.left_out.push_back(test.name);
    return trial_.has_virtual_time && !trial_.failure && dropped.empty();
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

  /// A server that needs seconds for a run gets only the first rows. `used`: by its programs, in the run
  /// without faults.
  std::vector<TestCase> drop_for_slow_server(std::vector<TestCase>& tests, Duration used) const {
    constexpr Duration kSlow = 4 * kSecond;
    constexpr std::ptrdiff_t kLeastRows = 4;
    if (!subject_.profile->never_rests || used < kSlow) return {};
    const std::ptrdiff_t least =
        kLeastRows + (subject_.from.empty() ? 0 : static_cast<std::ptrdiff_t>(kRowsOfReleases));
    const std::ptrdiff_t paid = 6 * tester_.plan.time / used;
    const auto end = tests.begin() + std::min(std::max(paid, least), std::ssize(tests));
    std::vector<TestCase> dropped(end, tests.end());
    tests.erase(end, tests.end());
    return dropped;
  }

  /// In virtual time the first test of a Maelstrom program had two runs. A run takes less than its size says
  /// if the start is dear.
  void tell_time(Duration calm, std::uint64_t calm_size, const std::vector<TestCase>& tests) {
    constexpr double kLong = 40;
    double runs = 0;
    for (const TestCase& test : tests)
      runs += subject_.profile->never_rests
                  ? static_cast<double>(size_of(test)) / static_cast<double>(calm_size)
                  : 1;
    if (trial_.has_virtual_time && !subject_.profile->never_rests)
      runs += static_cast<double>(tester_.plan.least_rounds) / 2;
    const double one = static_cast<double>(calm) / kSecond;
    if (one * runs > kLong)
      tester_.listener.takes_long(
          fmt::format("this program is slow: a run without faults took {}, so the next {} may take up to {} "
                      "on one processor",
                      runner::in_words(one), shown_count(tests.size(), "row"), runner::in_words(one * runs)));
  }

  /// A row is judged and told as soon as it and those before it have ended. Meanwhile the next ones run.
  void run_all(const std::vector<TestCase>& tests, Duration most) {
    std::exception_ptr thrown;
    const TestCase* refused = nullptr;
    const auto take = [&](std::size_t i, runner::Runs run) {
      if (tester_.runner.interrupted()) return false;
      if (run.thrown && tests[i].has_late_nodes() && runner::outcome_unless_refused(run) == nullptr) {
        tester_.tell(Kind::untested, tests[i].name,
                     "does not apply: the other nodes form no cluster without the late one");
      } else if (run.thrown) {
        thrown = run.thrown;
        refused = &tests[i];
        return false;
      } else if (run.outcome.value().interrupted) {
        judge_too_long(tests[i], most, *run.outcome);
      } else {
        judge(tests[i], TestResult(tests[i], subject_, *std::move(run.outcome)));
      }
      if (i + 1 < tests.size()) line_.say_now("trying " + tests[i + 1].name);
      return true;
    };
    if (!tests.empty()) line_.say_now("trying " + tests.front().name);
    LimitOfEach watch(trial_.has_virtual_time ? std::optional(most) : std::nullopt);
    tester_.runner.run_each(tester_.scenarios_of(tests), take, watch);
    if (refused != nullptr && !trial_.failure) judge_refused(*refused, thrown);
  }

  /// No row may take the time of all others. It gets a second run of a quarter of its size.
  void judge_too_long(const TestCase& test, Duration most, const measure::Outcome& so_far) {
    const std::string took = "it took more than " + runner::in_words(static_cast<double>(most) / kSecond);
    if (test.may_shrink && !trial_.failure) {
      line_.say_now("trying a smaller " + test.name);
      TestCase smaller = quarter_of(test);
      smaller.remark = fmt::format(". This is a quarter of the row, since {}", took);
      runner::TimeLimit limit(most / 2);
      const runner::Runs run = tester_.runner.run({scenario_of(smaller, subject_)}, limit);
      if (const measure::Outcome* outcome = runner::outcome_unless_refused(run))
        return judge(smaller, TestResult(smaller, subject_, *outcome));
    }
    tester_.tell(
        Kind::untested, test.name,
        fmt::format("left out: {}. Nodes had sent {} by {} of the run; without faults, they send {} in all",
                    took, shown_count(so_far.messages.sent, "message"), shown_time(so_far.duration),
                    calm_messages_));
    if (test.is_extra)
      trial_.left_out.push_back(test.name);
    else
      tester_.undecided.push_back(test);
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

  /// Whether the nodes sent messages, but the faults hit none. The extra rows are long, and their faults may
  /// repeat: they cannot be aimed.
  static bool misses(const TestCase& test, const TestResult& result) {
    const std::vector<measure::Evidence>& faults = result.outcome.faults;
    return !test.is_extra && !test.faults.empty() && result.is_judged() && result.outcome.messages.sent > 0 &&
           std::ranges::none_of(faults, [](const measure::Evidence& fault) { return fault.hit > 0; });
  }

  /// Whether the row shows nothing, only because the server takes longer to miss a node than the fault lasts.
  static bool is_too_short(const TestCase& test, const TestResult& result) {
    return !test.is_extra && test.faults.size() == 1 && test.faults[0].length && result.is_judged() &&
           result.outcome.versions.empty() && goes_unnoticed(test, result);
  }

  /// A program that rarely talks needs faults that last until it does, and one with long timeouts until they
  /// expire. If the run has no result, it returns nothing and leaves the row as it was.
  std::optional<TestResult> run_aimed(TestCase& row, const TestResult& missed) {
    TestCase test = row;
    line_.say(test.name + ": aiming at the traffic");
    Duration length = (missed.outcome.duration / kSecond + 1) * kSecond;
    if (is_too_short(test, missed)) {
      constexpr Duration kLongTimeout = 3 * kMinute;
      length = std::max(length, kLongTimeout);
      test.remark += fmt::format(". The fault lasted {}, since no node noticed one of {}",
                                 format_duration(length), format_duration(test.faults[0].length.value_or(0)));
    }
    test.clients.budget = 4 * std::max(test.clients.budget.value_or(0), missed.found().work);
    test.clients.quiet = std::max(test.clients.quiet.value_or(0), tester_.quiet);
    for (PlannedFault& fault : test.faults) fault.length = std::max(fault.length.value_or(0), length);
    runner::Watch watch;
    const runner::Runs run = tester_.runner.run({scenario_of(test, subject_)}, watch);
    const measure::Outcome* const outcome = runner::outcome_unless_refused(run);
    if (outcome == nullptr) return {};
    row = std::move(test);
    return TestResult(row, subject_, *outcome);
  }

  void judge(TestCase test, TestResult result) {
    ++trial_.runs;
    std::optional<Waited> waited;
    for (const bool may_aim : {true, false}) {
      waited.reset();
      if (result.fails() && trial_.has_virtual_time)
        result = waited.emplace(tester_.wait_for(test, result)).result;
      const bool has_other_traffic =
          !test.if_idle.empty() &&
          result.outcome.messages.sent >= static_cast<std::uint64_t>(result.outcome.duration / kSecond);
      const bool needs_more = (misses(test, result) && !has_other_traffic) || is_too_short(test, result);
      if (!may_aim || !trial_.has_virtual_time || result.fails() || !needs_more) break;
      std::optional<TestResult> aimed = run_aimed(test, result);
      if (!aimed) break;
      result = *std::move(aimed);
    }
    if (tester_.runner.interrupted()) return;  // more time might have mended it
    if (!result.fails()) {
      judge_held(test, result, waited);
    } else if (waited && waited->end == Waited::End::unknown && waited->has_progress) {
      tester_.tell(Kind::untested, test.name,
                   fmt::format("not tested: after {} without faults, nodes were still catching up",
                               format_duration(waited->quiet)));
      if (!test.only_warns) tester_.undecided.push_back(test);
    } else if (test.only_warns) {
      tester_.tell(Kind::warning, test.name,
                   fmt::format("with {} nodes in all, {}", test.nodes, what_failed(result)));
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
                   test.name,
                   (waited ? how_it_held_late(test, *waited) : what_held(test, result)) + test.remark);
      if (const auto deaths = result.found().tally_of(checks::kDetection);
          deaths && deaths->greatest > kSecond / 2 && deaths->greatest < 2 * kMinute &&
          test.faults.size() == 1)
        tester_.timeouts.push_back(deaths->greatest);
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
  runner::Stopwatch stopwatch_;
  std::uint64_t calm_messages_ = 0;
};

}  // namespace

bool run_fixed_tests(Tester& tester) { return FixedRows(tester).run(); }

}  // namespace hearsay::questions
