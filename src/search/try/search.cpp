#include "search/try/search.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "base/errors.hpp"
#include "programs/checks/flaws.hpp"
#include "search/generate.hpp"
#include "search/try/profile.hpp"
#include "search/try/suite.hpp"

namespace hearsay::questions {
namespace {

/// No run counts for more than this part of the usual work.
constexpr std::uint64_t kLeastRuns = 10;

}  // namespace

void Search::begin() {
  constexpr std::uint64_t kFirstRuns = 4;
  run_until(std::min(kFirstRuns, plan_.rounds.value_or(kFirstRuns)));
}

void Search::finish() {
  half_.emplace(plan_.time ? std::optional(*plan_.time / 2) : std::nullopt);
  run_until(plan_.rounds.value_or(std::numeric_limits<std::uint64_t>::max()));
  if (tester_.must_stop() || reach_.runs() + reach_.unjudged() == 0) return;
  const TryLine::Kind held = reach_.lossy() > 0 ? TryLine::Kind::warning : TryLine::Kind::passed;
  tester_.tell(reach_.runs() > 0 ? held : TryLine::Kind::untested, kSearch,
               reach_.text() + (slowest_.empty() ? "" : "; in the slowest, nodes agreed " + slowest_));
}

std::uint64_t Search::usual_work() const { return tester_.subject.profile().work; }
bool Search::has_done_enough() const { return !plan_.time && !plan_.rounds && work_ >= usual_work(); }
bool Search::interrupted() {
  return has_done_enough() || (tester_.limit.interrupted() && (!half_ || half_->interrupted()));
}

void Search::run_until(std::uint64_t most) {
  if (!menu_) menu_.emplace(menu_of(tester_.subject, tester_.traffic)).rare_lines = tester_.rare_lines;
  for (const search::Way& way : menu_->ways)
    tester_.trial.drawn_kinds.emplace(way.kind->known.declaration.name);
  while (rounds_done_ < most && !tester_.must_stop() && !interrupted() && !tester_.runner.interrupted()) {
    run_some(most);
    if (half_) tester_.examine_new_failures();
  }
}

/// A run that an interruption has left without a verdict is made again when a shard goes on.
void Search::tell_progress() {
  if (tester_.runner.interrupted()) return;
  tester_.trial.rounds = rounds_done_;
  tester_.listener.searched(tester_.trial);
}

/// A run need not wait long for a failure that has come before, and has a short bound for a hang.
std::vector<scenario::Scenario> Search::scenarios_of(const std::vector<Row>& rows) const {
  std::vector<scenario::Scenario> scenarios = tester_.scenarios_of(rows);
  for (scenario::Scenario& scenario : scenarios) {
    scenario::Programs::Haste& haste = scenario.programs.haste;
    for (const Counterexample& failure : tester_.trial.failures) haste.seen.insert(failure.signature);
    haste.has_short_hangs = scenario.programs.server && !computes_long_;
    haste.ends_at_failure = true;
  }
  return scenarios;
}

/// The first hang must also outlast the full bound. Nothing if that run has no result.
std::optional<TestResult> Search::result_of(const Row& row, measure::Outcome outcome) {
  const auto hangs = [this](const TestResult& result) {
    return std::ranges::any_of(result.bugs, [this](const verdict::Failure& each) {
      return each.finding.flaw.kind == checks::kHang.kind && !tester_.has_seen(each);
    });
  };
  TestResult result(row, tester_.subject, std::move(outcome));
  if (!tester_.subject.server() || !hangs(result)) return result;

  std::optional<TestResult> patient = run_row(tester_.runner, tester_.subject, row);
  computes_long_ |= patient && !hangs(*patient);
  return patient;
}

/// Ends early at a run with a new signature, since waiting for it may change the later runs.
void Search::run_some(std::uint64_t most) {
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
    work_ +=
        std::min(run.outcome ? run.outcome->programs.value().work : usual_work(), usual_work() / kLeastRuns);
    line.say(fmt::format("searching: {} runs done", rounds_done_));
    if (std::optional<TestResult> result = note_unless_news(rows[i], std::move(run)))
      failed.emplace(rows[i], *std::move(result));
    else
      tell_progress();
    return !failed;
  };
  tester_.runner.run_each(scenarios_of(rows), take, *this);
  if (failed) note(failed->first, tester_.wait_for(failed->first, failed->second));
  tell_progress();
}

/// A program that works a lot even without faults gets a greater budget. But an ordinary run, even one with a
/// storm, may at first take only as much as the whole usual search.
Row Search::row_of(std::uint64_t round) const {
  Row row = drawn_row(tester_.subject, menu_.value(),
                      search::seed_of_run(plan_.seed, plan_.shard.value_or(Shard{}).piece(round)));
  row.test.quiet = std::max(row.quiet(), tester_.quiet);
  const std::uint64_t budget =
      search::turn_of(menu_->scale, search::number_of_run(row.test.seed)).lap->budget;
  const std::uint64_t most =
      std::max(usual_work(), 8 * tester_.calm_work) * (row.is_extra ? 100 : 1 + round / kLeastRuns);
  row.test.budget = budget == 0 ? std::min(most, tester_.budget_by_time(row))
                                : (row.is_extra ? 8 : 1) * budget + 2 * tester_.calm_work;
  return row;
}

/// A very long run may take a quarter of the usual work, and more as the search goes on.
bool Search::is_affordable(const Row& row, std::uint64_t round) const {
  return !row.is_extra ||
         tester_.work_of_second * row.size() / kUsualNodes <= usual_work() / 4 * (1 + round / kLeastRuns);
}

/// Returns the result of a run that failed with a new signature. Without its late nodes, a cluster may not
/// form.
std::optional<TestResult> Search::note_unless_news(const Row& row, runner::Runs run) {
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
  std::optional<TestResult> whole = result_of(row, *std::move(run.outcome));
  if (!whole) return {};
  TestResult& result = *whole;
  if (result.fails() && row.has_late_nodes() && result.outcome.duration == 0 && !result.is_grave()) return {};
  if (!std::ranges::all_of(result.bugs, [this](const auto& bug) { return tester_.has_seen(bug); }))
    return whole;
  note(row, Waited::not_at_all(row, std::move(result)));
  return {};
}

/// A run that shows only known failures has passed.
void Search::note(const Row& row, const Waited& waited) {
  const TestResult& result = waited.result;
  if (tester_.note_bugs(row, waited)) {
    ++tester_.trial.runs;
    tester_.trial.reached.add(row, result);
  } else if (!result.fails() && result.is_judged()) {
    ++tester_.trial.runs;
    ++tester_.trial.survived;
    tester_.trial.had_marathon |= row.is_extra && row.test.steps_end() > 15 * kMinute;
    if (waited.runs > 0) slowest_ = how_late(waited);
    reach_.add(row, result);
    tester_.note_pass(row, result);
    tester_.warn(row, result);
  } else if (result.fails() || !row.may_not_apply || result.lacks_verdict()) {
    reach_.add_unjudged();
  }
}

}  // namespace hearsay::questions
