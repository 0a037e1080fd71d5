#include "search/turns.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <iterator>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "checks/evaluation/evaluate.hpp"
#include "checks/evaluation/verify.hpp"
#include "search/examine.hpp"
#include "search/fixed_tests.hpp"
#include "search/search.hpp"
#include "search/suite/profile.hpp"

namespace hearsay::search {
namespace {

class Turns final : private runner::RunWatcher {
 public:
  explicit Turns(Tester& tester) : tester_(tester), fixed_tests_(tester) {}

  void run() {
    const runner::Stopwatch stopwatch;
    std::optional<std::vector<Test>> tests = fixed_tests_.begin();
    tester_.trial.spent[std::string(kFaultFree)] = stopwatch.passed();
    if (!tests) return;
    for (const Test& test : *tests) size_of_fixed_tests_ += test.size();
    const auto expensive = std::ranges::find(*tests, true, &Test::is_expensive_test);
    const auto later =
        std::find_if(std::reverse_iterator(expensive), tests->rend(), std::mem_fn(&Test::is_early)).base();
    run_fixed_tests({tests->begin(), later});
    fixed_tests_.aim({later, tests->end()});
    if (tester_.trial.has_virtual_time && tester_.plan.has(kSearch)) search_.emplace(tester_);
    run_fixed_tests({later, expensive}, runs_before_fixed_test());
    search();
    if (!tester_.must_stop()) run_fixed_tests({expensive, tests->end()});
    if (!search_) return;
    search_->use_full_budget(fixed_tests_.work());
    search();
  }

 private:
  /// Returns how many generated runs precede each fixed test: the more expensive a run, the fewer. With
  /// `--keep-going` there are none. A failure then skips no run, so finding it early saves nothing, and the
  /// fixed tests should not wait while the failure of a generated run is confirmed.
  std::size_t runs_before_fixed_test() const {
    constexpr std::uint64_t kMax = 5;
    if (tester_.plan.keeps_going) return 0;
    return std::min(kMax, tester_.program.profile().work_before_fixed_test /
                              std::max<std::uint64_t>(tester_.fault_free_work, 1));
  }

  /// Runs these fixed tests, with `before_each` generated runs before each.
  void run_fixed_tests(std::span<const Test> tests, std::size_t before_each = 0) {
    const std::vector<Turn> drawn = search_ ? search_->draw(before_each * tests.size()) : std::vector<Turn>();
    std::vector<Turn> turns;
    auto next = drawn.begin();
    for (const Test& test : tests) {
      for (std::size_t i = 0; i < before_each && next != drawn.end(); ++i) turns.push_back(*next++);
      turns.push_back({test});
    }
    run_all(std::move(turns));
  }

  void search() {
    constexpr std::size_t kAtATime = 64;
    while (search_ && search_->should_continue()) run_all(search_->draw(kAtATime));
  }

  /// Whether to shrink a failure now, before further runs. That is necessary if the result decides the
  /// failure's signature, or which later runs are skipped. Any other failure is put off for as long as
  /// shrinking has used more work than the tests.
  bool is_time_to_shrink() {
    const auto is_missing_kinds = [](const Counterexample& each) {
      return each.is_new() && each.names_a_symptom && !each.is_examined;
    };
    return next_to_examine(tester_) != nullptr &&
           (!tester_.plan.keeps_going || tester_.work_of_shrinking <= work_ ||
            std::ranges::any_of(tester_.trial.failures, is_missing_kinds));
  }

  void run_all(std::vector<Turn> turns) {
    turns_ = std::move(turns);
    for (;;) {
      while (is_time_to_shrink()) examine_next_failure(tester_);
      std::erase_if(turns_, [this](const Turn& turn) { return tester_.leaves_out(turn.test); });
      if (turns_.empty() || tester_.has_stopped_here() || tester_.runner.interrupted()) return;
      const std::size_t taken = run_until_a_pause();
      turns_.erase(turns_.begin(), turns_.begin() + static_cast<std::ptrdiff_t>(taken));
    }
  }

  /// Runs the queued tests (`turns_`) in parallel, and evaluates and reports each as soon as it and all
  /// earlier ones have ended. Stops early to shrink a failure, or if a result changes the limits of the next
  /// run. The caller then restarts the remaining runs, so results do not depend on the number of workers.
  /// Returns how many tests were evaluated.
  std::size_t run_until_a_pause() {
    has_failed_ = tester_.must_stop();
    std::vector<scenario::Scenario> scenarios;
    scenarios.reserve(turns_.size());
    for (const Turn& turn : turns_)
      scenarios.push_back(tester_.confirmer.scenario_for(turn.test, turn.ending()));
    runner::ProgressLine line(tester_.listener);
    std::size_t taken = 0;
    const auto is_outdated = [&](std::size_t i) {
      return i < turns_.size() &&
             scenarios[i].plan.limits != tester_.confirmer.limits_for(turns_[i].test, turns_[i].ending());
    };
    const auto take = [&](std::size_t i, runner::Runs run) {
      const runner::Stopwatch stopwatch;
      const Duration of_first_run = run.spent;
      const std::string failure = first_failure(scenarios[i], run);
      if (tester_.runner.interrupted()) {
        note_unconfirmed(turns_[i], failure);
        return false;
      }
      taken = i + 1;
      const bool is_needed = !skips(i);
      if (is_needed && run.outcome && run.outcome->programs) work_ += run.outcome->programs->work;
      if (is_needed) tester_.runner.count(run);
      if (!turns_[i].round)
        fixed_tests_.take(turns_[i].test, std::move(run));
      else if (!has_failed_)
        search_.value().take(turns_[i], std::move(run));
      note_unconfirmed(turns_[i], failure);
      tester_.trial.spent[turns_[i].test.name] += of_first_run + stopwatch.passed();
      if (!turns_[i].round) size_done_ += turns_[i].test.size();
      has_failed_ = tester_.must_stop();
      if (tester_.has_stopped_here() || is_time_to_shrink() || is_outdated(i + 1)) return false;
      announce(i + 1, line);
      return true;
    };
    announce(0, line);
    tester_.runner.uncounted().run_each(scenarios, take, *this);
    return taken;
  }

  static std::string first_failure(const scenario::Scenario& scenario, const runner::Runs& run) {
    if (!run.outcome || !run.outcome->programs) return "";
    const checks::EvaluatedFindings evaluated = checks::evaluate(scenario, run.outcome->programs->findings);
    return evaluated.has_new_failure() ? checks::without_attribution(evaluated.failures().front()) : "";
  }

  /// Marks a test as undecided if its run has failed, but `--for` ran out before the failure was confirmed.
  /// The failure would otherwise go unreported.
  void note_unconfirmed(const Turn& turn, const std::string& failure) {
    if (!failure.empty() && tester_.runner.is_out_of_time() && !tester_.recorder.has_new_failure())
      tester_.recorder.leave_undecided(
          turn.test.name, "a run has failed, but the time of --for ran out before that was confirmed: " +
                              failure.substr(0, failure.find('\n')));
  }

  void announce(std::size_t index, runner::ProgressLine& line) {
    if (index >= turns_.size() || skips(index)) return;
    const double share_of_fixed_tests =
        static_cast<double>(size_done_ + 1) / static_cast<double>(size_of_fixed_tests_ + 1);
    tester_.listener.advanced(search_ ? search_->share_done(fixed_tests_.work(), share_of_fixed_tests)
                              : tester_.trial.has_virtual_time ? share_of_fixed_tests / 2
                                                               : share_of_fixed_tests);
    const Turn& turn = turns_[index];
    announced_ =
        turn.round ? fmt::format("searching: {} runs done", *turn.round) : "trying " + turn.test.name;
    since_announced_ = {};
    turn.round ? line.say(announced_) : line.say_now(announced_);
  }

  /// Shows the progress within a run that takes long.
  void progress(const engine::Progress& progress) override {
    if (since_announced_.passed() >= 2 * kSecond)
      tester_.listener.progress(
          fmt::format("{}; at {}s, {} messages", announced_, progress.now / kSecond, progress.sent));
  }

  bool skips(std::size_t index) override {
    return turns_[index].round && (has_failed_ || search_.value().skips());
  }

  bool may_skip(std::size_t index) override { return turns_[index].round.has_value(); }

  Tester& tester_;
  FixedTests fixed_tests_;
  std::optional<Search> search_;
  std::string announced_;
  runner::Stopwatch since_announced_;
  std::uint64_t size_of_fixed_tests_ = 0;
  std::uint64_t size_done_ = 0;
  std::uint64_t work_ = 0;                // The work of all fixed tests and generated runs so far.
  std::vector<Turn> turns_;               // The current batch.
  std::atomic<bool> has_failed_ = false;  // Whether a failure has ended the search. Read from worker threads.
};

}  // namespace

void take_turns(Tester& tester) { Turns(tester).run(); }

}  // namespace hearsay::search
