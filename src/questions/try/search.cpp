// The search of `hearsay try`: drawn runs, until the budget is spent or a new failure comes.

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <limits>

#include "base/errors.hpp"
#include "questions/try/profile.hpp"
#include "questions/try/row_text.hpp"
#include "questions/try/suite.hpp"
#include "questions/try/tester.hpp"
#include "search/generate.hpp"

namespace hearsay::questions {
namespace {

class Search final : private runner::Watch {
 public:
  explicit Search(Tester& tester)
      : tester_(tester),
        plan_(tester.plan),
        menu_(menu_of(tester.subject, tester.ports)),
        half_(plan_.time ? std::optional(*plan_.time / 2) : std::nullopt) {}

  void run() {
    const std::uint64_t most = plan_.rounds.value_or(std::numeric_limits<std::uint64_t>::max());
    while (rounds_done_ < most && !tester_.must_stop() && !interrupted() && !tester_.runner.interrupted()) {
      run_some(most);
      tester_.examine_new_failures();
    }
    tester_.trial.rounds = rounds_done_;
    if (tester_.must_stop() || reach_.runs() + reach_.unjudged() == 0) return;
    const TryLine::Kind held = reach_.lossy() > 0 ? TryLine::Kind::warning : TryLine::Kind::passed;
    tester_.tell(reach_.runs() > 0 ? held : TryLine::Kind::untested, kSearch,
                 reach_.text() + (slowest_.empty() ? "" : "; in the slowest, nodes agreed " + slowest_));
  }

 private:
  /// No run counts for more than this part of the usual work.
  static constexpr std::uint64_t kLeastRuns = 10;

  std::uint64_t usual_work() const { return tester_.subject.profile().work; }
  bool has_done_enough() const { return !plan_.time && !plan_.rounds && work_ >= usual_work(); }
  bool interrupted() override {
    return has_done_enough() || (tester_.limit.interrupted() && half_.interrupted());
  }

  /// Ends early at a run with a new signature, since waiting for it may change the later runs.
  void run_some(std::uint64_t most) {
    constexpr std::size_t kAtATime = 24;
    std::vector<Row> rows;
    std::vector<std::uint64_t> rounds;
    for (std::uint64_t round = rounds_done_; rows.size() < kAtATime && round < most; ++round)
      if (Row row = row_of(round); is_affordable(row, round)) {
        rows.push_back(std::move(row));
        rounds.push_back(round);
      }
    if (rows.empty()) rounds_done_ = most;
    std::optional<std::pair<Row, TestResult>> failed;
    runner::ProgressLine line(tester_.listener);
    const auto take = [&](std::size_t i, runner::Runs run) {
      if (has_done_enough() || (run.outcome && run.outcome->interrupted)) return false;
      rounds_done_ = rounds[i] + 1;
      work_ += std::min(run.outcome ? run.outcome->programs.value().work : usual_work(),
                        usual_work() / kLeastRuns);
      line.say(fmt::format("searching: {} runs done", rounds_done_));
      if (std::optional<TestResult> result = note_unless_news(rows[i], std::move(run)))
        failed.emplace(rows[i], *std::move(result));
      else if (!tester_.runner.interrupted() && tester_.trial.first_new() == nullptr)
        tester_.listener.searched(rounds_done_, reach_.runs());
      return !failed;
    };
    tester_.runner.run_each(tester_.scenarios_of(rows), take, *this);
    if (failed) judge_failed(failed->first, failed->second);
  }

  /// A program that works a lot even without faults gets a greater budget.
  Row row_of(std::uint64_t round) const {
    Row row = drawn_row(tester_.subject, menu_,
                        search::seed_of_run(plan_.seed, plan_.shard.value_or(Shard{}).piece(round)));
    row.set_quiet(std::max(row.quiet(), tester_.quiet));
    const std::uint64_t budget = search::lap_of(menu_.scale, row.test.seed).budget;
    row.set_budget(budget == 0 ? tester_.budget_by_time(row)
                               : (row.is_extra ? 8 : 1) * budget + 2 * tester_.calm_work);
    return row;
  }

  /// A very long run may take a quarter of the usual work, and more as the search goes on.
  bool is_affordable(const Row& row, std::uint64_t round) const {
    return !row.is_extra ||
           tester_.work_of_second * row.size() / kUsualNodes <= usual_work() / 4 * (1 + round / kLeastRuns);
  }

  /// Returns the result of a run that failed with a new signature. Without its late nodes, a cluster may not
  /// form.
  std::optional<TestResult> note_unless_news(const Row& row, runner::Runs run) {
    try {
      if (run.thrown) std::rethrow_exception(run.thrown);
    } catch (const CannotRun& error) {
      if (row.has_late_nodes()) return {};
      if (!std::exchange(has_left_out_, true))
        tester_.tell(TryLine::Kind::warning, kSearch,
                     fmt::format("a run with {} is left out: {}", in_short(row), error.what()));
      reach_.add_unjudged();
    }
    if (!run.outcome) return {};
    TestResult result(row, tester_.subject, *std::move(run.outcome));
    if (result.fails() && row.has_late_nodes() && result.outcome.duration == 0 && !result.is_grave())
      return {};
    if (result.fails() && !tester_.is_old(result)) return result;
    if (result.fails())
      note_failure(row, {Waited::End::fails, row.quiet(), row.quiet(), false, std::move(result)});
    else if (result.is_judged())
      note_pass(row, result);
    else if (!row.may_not_apply || result.found().cut_short)
      reach_.add_unjudged();
    return {};
  }

  void note_pass(const Row& row, const TestResult& result) {
    ++tester_.trial.runs;
    tester_.trial.had_marathon |= row.is_extra && row.test.steps_end() > 15 * kMinute;
    reach_.add(row, result);
    tester_.note_pass(row, result);
    tester_.warn(row, result);
  }

  void note_failure(const Row& row, const Waited& waited) {
    tester_.note_failure(row, waited);
    tester_.trial.runs += tester_.must_stop() ? 0 : 1;
  }

  void judge_failed(const Row& row, const TestResult& result) {
    const Waited waited = tester_.wait_for(row, result);
    if (waited.end == Waited::End::unknown) return reach_.add_unjudged();
    if (waited.end == Waited::End::fails) return note_failure(row, waited);
    slowest_ = how_late(waited);
    note_pass(row, waited.result);
  }

  Tester& tester_;
  const TryPlan& plan_;
  search::Menu menu_;
  runner::TimeLimit half_;
  std::uint64_t rounds_done_ = plan_.rounds_before;
  std::atomic<std::uint64_t> work_ = 0;  // runs ask for it from their threads
  Reach reach_;
  std::string slowest_;  // how long the slowest run needed, in words
  bool has_left_out_ = false;
};

}  // namespace

void run_search(Tester& tester) { Search(tester).run(); }

}  // namespace hearsay::questions
