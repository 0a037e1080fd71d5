#include "questions/compare.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "questions/standing.hpp"
#include "results/regression/unpaired_test.hpp"
#include "results/verdict/verdict.hpp"
#include "runner/runs_at_once.hpp"

namespace hearsay::questions {
namespace {

class ComparedRows {
 public:
  ComparedRows(runner::Runner& runner, const std::vector<Variant>& rows, runner::Listener& listener)
      : runner_(runner), rows_(rows), listener_(listener), merged_(rows.size()) {}

  std::vector<runner::Runs> run(const ComparePlan& plan) && {
    std::vector<std::uint32_t> wanted(rows_.size(), 1);
    if (!extend_to(wanted)) return std::move(merged_);
    const auto [first, most] = runs_within_budget(plan.has_gate);
    std::ranges::fill(wanted, first);
    while (extend_to(wanted)) {
      const std::vector<std::uint32_t> made = wanted;
      for (const std::size_t row : undecided_rows(plan)) wanted[row] = std::min(2 * wanted[row], most);
      if (wanted == made) break;
      wanted[plan.reference] = std::ranges::max(wanted);
      if (plan.goes_on && wanted[plan.reference] > made[plan.reference])
        plan.goes_on(made[plan.reference], wanted[plan.reference]);
    }
    return std::move(merged_);
  }

 private:
  /// Returns the runs of a row at the first look, and at the last one. Each row has made one run. The first
  /// look decides the rows that differ much, so the others are not worth as long a wait in real time.
  std::pair<std::uint32_t, std::uint32_t> runs_within_budget(bool has_gate) const {
    Duration real_time = 0;
    std::uint64_t work = 0;
    for (const runner::Runs& row : merged_) {
      const measure::Outcome& run = row.outcome.value();
      if (run.lag) real_time += run.duration;
      if (run.programs) work += run.programs->work;
    }
    if (has_gate && work > 0 && real_time == 0)
      return {regression::kFirstRuns, regression::affordable_runs(work)};
    const auto within = [&](Duration time, std::uint32_t wanted) {
      return static_cast<std::uint32_t>(std::clamp<std::int64_t>(
          std::min(time / std::max<Duration>(real_time, 1), kMostComparedRuns / std::ssize(rows_)), 1,
          wanted));
    };
    const std::uint32_t first = within(kMostRealTime, kFirstLook);
    return {first, std::max(first, within(kMostRealTime / 3, kFirstLook << (kLooks - 1)))};
  }

  /// The rows take turns, so a machine that gets busy slows all of them. Returns false if the work ended
  /// early.
  bool extend_to(const std::vector<std::uint32_t>& wanted) {
    const std::uint32_t runs = std::ranges::max(wanted);
    std::vector<scenario::Scenario> scenarios;
    std::vector<std::size_t> owners;
    for (std::uint32_t run = 0; run < runs; ++run)
      for (std::size_t row = 0; row < rows_.size(); ++row)
        if (const std::optional<measure::Outcome>& made = merged_[row].outcome;
            run < wanted[row] && (!made || run >= made->runs)) {
          scenario::set_seed(scenarios.emplace_back(rows_[row].scenario), rows_[row].scenario.seed + run);
          owners.push_back(row);
        }
    if (scenarios.empty()) return true;
    runner::Progress progress(listener_, std::nullopt, static_cast<std::uint32_t>(scenarios.size()),
                              runs == 1 ? "a first run of each row" : fmt::format("towards {} runs", runs));
    std::size_t taken = 0;
    const auto take = [&](std::size_t index, runner::Runs run) {
      runner::Runs& row = merged_[owners[index]];
      if (!runner_.interrupted()) row.thrown = run.thrown;
      if (!run.outcome || run.outcome->interrupted) return false;
      runner::merge_next(row.outcome, *std::move(run.outcome));
      row.outcome.value().sequential = runs > 1;
      ++taken;
      return true;
    };
    runner_.run_each(scenarios, take, progress);
    return taken == scenarios.size();
  }

  std::vector<std::size_t> undecided_rows(const ComparePlan& plan) const {
    report::Comparison comparison = {.rows = {}, .looks = kLooks, .has_gate = plan.has_gate};
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      const measure::Outcome& outcome = merged_[i].outcome.value();
      comparison.rows.push_back(
          {.result = {rows_[i].scenario, outcome, verdict::judge(rows_[i].scenario, outcome)}});
    }
    set_against(comparison, plan.reference, plan.error);
    std::vector<std::size_t> open;
    for (std::size_t i = 0; i < rows_.size(); ++i)
      if (needs_more_runs(comparison, comparison.rows[i], comparison.rows[plan.reference])) open.push_back(i);
    return open;
  }

  runner::Runner& runner_;
  const std::vector<Variant>& rows_;
  runner::Listener& listener_;
  std::vector<runner::Runs> merged_;
};

}  // namespace

std::vector<runner::Runs> run_until_decided(runner::Runner& runner, const std::vector<Variant>& rows,
                                            const ComparePlan& plan, runner::Listener& listener) {
  return ComparedRows(runner, rows, listener).run(plan);
}

}  // namespace hearsay::questions
