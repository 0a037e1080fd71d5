#include "questions/checked_runs.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/errors.hpp"
#include "programs/checks/kinds.hpp"
#include "questions/check_sides.hpp"
#include "results/regression/alarms.hpp"
#include "results/regression/amounts.hpp"
#include "results/regression/unpaired_test.hpp"
#include "runner/runs_at_once.hpp"

namespace hearsay::questions {
namespace {

/// Throws CannotRun if the two times differ. Computation takes no virtual time, so latencies would differ,
/// too.
void need_same_time(const std::string& before, const std::string& now) {
  if (before.empty() || now.empty() || before == now) return;
  throw CannotRun(fmt::format(
      "these runs in {} time cannot be compared with the earlier ones in {} time; measure both with --set "
      "nodes.time=real{}",
      now, before, now == "real" ? ", or use a machine that has virtual time" : ""));
}

}  // namespace

CheckedRuns::CheckedRuns(runner::Runner& runner, const std::vector<Comparison>& all, std::size_t index,
                         const CheckTerms& terms, runner::WorkPlan& plan)
    : runner_(runner),
      work_(all[index]),
      title_(work_.scenario.name + (all.size() > 1 ? fmt::format(" ({} of {})", index + 1, all.size()) : "")),
      terms_(terms),
      plan_(plan),
      part_(index) {}

bool CheckedRuns::begin(bool only_one) {
  if (work_.measure_older) {
    std::optional<baseline::Block> before = work_.measure_older();
    if (!before) return false;
    attach(*std::move(before), terms_, work_);
  }
  return extend_to(only_one ? 1 : work_.runs);
}

bool CheckedRuns::extend_to(std::uint32_t runs) {
  const runner::Stopwatch stopwatch;
  if (!work_.scenario.programs.command.empty()) {
    run_programs(runs);
  } else {
    runner::Progress progress(plan_, part_, runs, title_);
    if (auto all = runner::run_merged(runner_, work_.scenario, runs, progress)) now_ = std::move(all);
  }
  spent_ += stopwatch.passed();
  if (work_.before && now_) need_same_time(work_.before->time, time_of(*now_));
  return !runner_.interrupted() && now_;
}

bool CheckedRuns::has_become_costly() const {
  const regression::Samples::Row& before = work_.before.value().figures.sent;
  return outcome().programs && !before.empty() &&
         outcome().messages.sent / outcome().runs > regression::kSeveralTimes * std::ranges::max(before);
}

bool CheckedRuns::has_storm() const { return now_ && checks::storm_in(*now_) != nullptr; }

/// In virtual time, the older program runs first, and gives the traffic limit. In real time, the two take
/// turns, so that changes in the machine's load affect both.
void CheckedRuns::run_programs(std::uint32_t runs) {
  if (!work_.older) return run_with_limit(runs);
  const Side older = {*work_.older, &older_};
  run_in_turns({older}, 1);
  if (!older_) return;
  if (older_->lag) return run_in_turns({older, {work_.scenario, &now_}}, runs);
  run_in_turns({older}, runs);
  run_with_limit(runs);
  if (!has_storm() || !work_.adds_runs || runs >= regression::kFirstRuns) return;
  run_in_turns({older}, regression::kFirstRuns);  // It may have such storms, too.
  if (runner_.interrupted()) return;
  now_.reset();
  run_with_limit(runs);
}

void CheckedRuns::run_with_limit(std::uint32_t runs) {
  Side newer = {work_.scenario, &now_};
  if (work_.before && regression::has_same_load(work_.before->keys, work_.keys))
    newer.scenario.programs.traffic_limit = regression::traffic_limit(work_.before->figures, work_.scenario);
  run_in_turns({newer}, runs);
}

void CheckedRuns::run_in_turns(const std::vector<Side>& sides, std::uint32_t runs) {
  constexpr std::size_t kRunsOfBatch = 512;  // Each run of a batch needs its own copy of the scenario.
  const auto made = [](const Side& side) { return side.runs->has_value() ? side.runs->value().runs : 0; };
  std::uint32_t left = 0;
  for (const Side& side : sides) left += runs - std::min(runs, made(side));
  runner::Progress progress(plan_, part_, left, title_);
  bool goes_on = true;
  std::uint32_t next = made(sides.back());
  for (std::uint32_t done = 0; done < left && goes_on && !runner_.interrupted();) {
    std::vector<scenario::Scenario> scenarios;
    std::vector<const Side*> owners;
    for (; next < runs && owners.size() < kRunsOfBatch; ++next)
      for (const Side& side : sides) {
        if (next < made(side)) continue;
        scenario::set_seed(scenarios.emplace_back(side.scenario), work_.scenario.seed + next);
        owners.push_back(&side);
      }
    const auto take = [&](std::size_t i, runner::Runs run) {
      if (goes_on && run.thrown && !runner_.interrupted()) std::rethrow_exception(run.thrown);
      if (!goes_on || !run.outcome || run.outcome->interrupted) return goes_on = false;
      goes_on = checks::storm_in(*run.outcome) == nullptr;
      runner::merge_next(*owners[i]->runs, *std::move(run.outcome));
      return goes_on;
    };
    runner::LaterBatch batch(progress, done);
    runner_.run_each(scenarios, take, batch);
    done += static_cast<std::uint32_t>(owners.size());
  }
  if (older_) work_.before = block_of(work_, *older_, terms_);
}

std::uint32_t CheckedRuns::most_runs(std::size_t scenarios) const {
  const measure::Outcome& now = outcome();
  if (!work_.adds_runs || !now.programs) return now.runs;
  const std::uint64_t work = now.programs->work / now.runs * scenarios * (older_ ? 2 : 1);
  const auto of_baseline = static_cast<std::uint32_t>(work_.before ? work_.before->figures.runs() : 0);
  return std::max(
      {now.lag ? regression::kFirstRuns : regression::affordable_runs(work), now.runs, of_baseline});
}

/// A look ends with the baseline's seeds.
std::uint32_t CheckedRuns::next_look(const report::Check& check, std::size_t scenarios) const {
  if (lacks_first_runs()) return work_.runs;
  const std::uint32_t made = outcome().runs;
  const auto is_by_statistics = [](const regression::Change& each) {
    return each.is_worse() && each.evidence.loss == regression::Strength::significant;
  };
  const bool older_may_fail_alike = older_ && made < regression::kFirstRuns && !has_storm() &&
                                    std::ranges::none_of(check.changes, is_by_statistics);
  const bool is_open =
      check.verdict == verdict::Verdict::fail
          ? older_may_fail_alike
          : looks_worse(check) || std::ranges::any_of(check.changes, &regression::Change::may_be_fixed);
  const auto seeds = static_cast<std::uint32_t>(work_.before.value().figures.runs());
  const std::uint32_t next = std::min({2 * made, most_runs(scenarios), made < seeds ? seeds : 2 * made});
  return is_open && next > made ? next : 0;
}

void expect_first_runs(const std::vector<Comparison>& all, runner::WorkPlan& plan) {
  for (std::size_t i = 0; i < all.size(); ++i)
    plan.expect(i, std::uint64_t{all[i].runs} * (all[i].older ? 2 : 1));
}

bool looks_worse(const report::Check& check) {
  return std::ranges::any_of(check.changes, &regression::Change::wants_more_runs) ||
         !check.result.judgement.missed_faults.empty();
}

}  // namespace hearsay::questions
