#include "questions/compare.hpp"

#include <fmt/format.h>

#include <utility>

#include "questions/standing.hpp"
#include "results/verdict/verdict.hpp"
#include "runner/runs_at_once.hpp"

namespace hearsay::questions {
namespace {

class ComparedRows {
 public:
  ComparedRows(runner::Runner& runner, const std::vector<Variant>& rows, runner::Listener& listener)
      : runner_(runner), rows_(rows), listener_(listener), merged_(rows.size()) {}

  std::vector<runner::Runs> run(const ComparePlan& plan) && {
    if (!extend_to(1)) return std::move(merged_);
    for (const std::uint32_t look : kLooks) {
      if (!can_afford(look)) break;
      if (plan.goes_on && look != kLooks.front()) plan.goes_on(made_, look);
      if (!extend_to(look) || is_decided(plan)) break;
    }
    return std::move(merged_);
  }

 private:
  /// The first look decides the rows that differ much. The others are not worth as long a wait in real time.
  bool can_afford(std::uint32_t runs) const {
    const Duration most = runs == kLooks.front() ? kMostRealTime : kMostRealTime / 3;
    Duration real_time = 0;
    for (const runner::Runs& row : merged_)
      if (row.outcome && row.outcome->lag) real_time += row.outcome->duration;
    return runs * rows_.size() <= kMostComparedRuns && real_time / made_ * runs <= most;
  }

  /// The rows take turns, so a machine that gets busy slows all of them. Returns false if the work ended
  /// early.
  bool extend_to(std::uint32_t runs) {
    std::vector<scenario::Scenario> scenarios;
    for (; made_ < runs; ++made_)
      for (const Variant& row : rows_)
        scenario::set_seed(scenarios.emplace_back(row.scenario), row.scenario.seed + made_);
    runner::Progress progress(
        listener_, std::nullopt, static_cast<std::uint32_t>(scenarios.size()),
        runs == 1 ? "a first run of each row" : fmt::format("towards {} runs of each row", runs));
    std::size_t taken = 0;
    const auto take = [&](std::size_t index, runner::Runs run) {
      runner::Runs& row = merged_[index % rows_.size()];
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

  bool is_decided(const ComparePlan& plan) const {
    report::Comparison comparison = {.rows = {}, .looks = kLooks.size()};
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      const measure::Outcome& outcome = merged_[i].outcome.value();
      comparison.rows.push_back(
          {.result = {rows_[i].scenario, outcome, verdict::judge(rows_[i].scenario, outcome)}});
    }
    set_against(comparison, plan.reference, plan.error);
    return find_undecided(comparison).runs == 0;
  }

  runner::Runner& runner_;
  const std::vector<Variant>& rows_;
  runner::Listener& listener_;
  std::vector<runner::Runs> merged_;
  std::uint32_t made_ = 0;  // runs of each row
};

}  // namespace

std::vector<runner::Runs> run_until_decided(runner::Runner& runner, const std::vector<Variant>& rows,
                                            const ComparePlan& plan, runner::Listener& listener) {
  return ComparedRows(runner, rows, listener).run(plan);
}

}  // namespace hearsay::questions
