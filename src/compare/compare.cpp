#include "compare/compare.hpp"

#include <algorithm>
#include <iterator>
#include <ranges>
#include <utility>

#include "compare/relative_result.hpp"
#include "regression/unpaired_test.hpp"
#include "runner/ordered_pool.hpp"
#include "scenario/key_role.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::compare {
namespace {

/// Whether the row varies a setting of the program, and has a bound that more runs could decide.
bool has_open_bound(const Variant& variant, const verdict::ScenarioResult& evaluation) {
  return std::ranges::any_of(variant.settings, scenario::is_of_program, &Setting::key) &&
         evaluation.verdict == verdict::Verdict::inconclusive &&
         std::ranges::any_of(evaluation.expectations, [](const verdict::ExpectationResult& each) {
           return each.severity == scenario::Severity::fail && each.runs_to_decide > 0;
         });
}

class ComparedRows {
 public:
  ComparedRows(runner::Runner& runner, const std::vector<Variant>& variants, runner::Listener& listener)
      : runner_(runner), variants_(variants), work_(listener), merged_(variants.size()) {}

  std::vector<runner::Runs> run_equally_often(std::uint32_t runs) && {
    std::vector<std::uint32_t> wanted(variants_.size(), runs);
    while (!extend_to(wanted) && !runner_.interrupted()) {
      const auto failed =
          std::ranges::find_if(merged_, [](const auto& row) { return row.thrown != nullptr; });
      if (failed == merged_.end() || wanted[static_cast<std::size_t>(failed - merged_.begin())] == 0) break;
      std::fill(wanted.begin() + (failed - merged_.begin()), wanted.end(), 0);
      std::fill(std::next(failed), merged_.end(), runner::Runs());
    }
    return std::move(merged_);
  }

  std::vector<runner::Runs> run_until_decided(const ComparePlan& plan) && {
    std::vector<std::uint32_t> wanted(variants_.size(), 1);
    work_.expect(0, variants_.size() * (plan.has_gate ? regression::kFirstRuns : kFirstStageRuns));
    work_.set_estimate(runner::EstimateKind::at_least);
    if (!extend_to(wanted)) return std::move(merged_);
    const auto [first, max] = runs_within_budget(plan.has_gate);
    std::ranges::fill(wanted, first);
    for (;;) {
      work_.finish(0);  // Drop the initial progress estimate, since the real number of runs is known now.
      if (std::ranges::max(wanted) >= max) work_.set_estimate(runner::EstimateKind::about);
      const bool is_complete = extend_to(wanted);
      for (runner::Runs& row : merged_) row.outcome.value().sequential = row.outcome.value().runs > 1;
      if (!is_complete) break;
      const std::vector<std::uint32_t> completed = wanted;
      for (const auto& [row, reference] : undecided_rows(plan)) {
        wanted[row] = std::max(wanted[row], std::min(2 * completed[row], max));
        wanted[reference] = std::max(wanted[reference], wanted[row]);
      }
      if (wanted == completed) break;
      if (plan.on_more_runs && std::ranges::max(wanted) > std::ranges::max(completed))
        plan.on_more_runs(std::ranges::max(completed), std::ranges::max(wanted));
    }
    return std::move(merged_);
  }

 private:
  /// Returns the runs per row in the first stage (batch of runs) and after the last, from the cost of the one
  /// run that each row has made. The first stage may take `kMaxRealTime`. More runs are added only within a
  /// third of that time, since the first stage already decides the rows that differ much.
  std::pair<std::uint32_t, std::uint32_t> runs_within_budget(bool has_gate) const {
    Duration real_time = 0;
    std::uint64_t work = 0;
    for (const runner::Runs& row : merged_) {
      const metrics::Outcome& run = row.outcome.value();
      if (run.lag) real_time += run.duration;
      if (run.programs) work += run.programs->work;
    }
    if (has_gate && work > 0 && real_time == 0)
      return {regression::kFirstRuns, regression::affordable_runs(work)};
    const auto within = [&](Duration time, std::uint32_t wanted) {
      return static_cast<std::uint32_t>(std::clamp<std::int64_t>(
          std::min(time / std::max<Duration>(real_time, 1), kMaxComparedRuns / std::ssize(variants_)), 1,
          wanted));
    };
    const std::uint32_t first = within(kMaxRealTime, kFirstStageRuns);
    return {first, std::max(first, within(kMaxRealTime / 3, kFirstStageRuns << (kStages - 1)))};
  }

  /// One run of one row. A round consists of the runs with the same index in all rows.
  struct Turn {
    std::size_t row;
    std::uint32_t round;
  };

  std::uint32_t runs_of(std::size_t row) const {
    return merged_[row].outcome ? merged_[row].outcome->runs : 0;
  }

  /// Brings each row up to its `wanted` runs. Returns false after an interruption or an error.
  bool extend_to(const std::vector<std::uint32_t>& wanted) {
    // Limits memory, since each run of a batch needs a copy of the scenario.
    constexpr std::size_t kRunsOfBatch = 512;
    std::uint64_t left = 0;
    for (std::size_t row = 0; row < variants_.size(); ++row)
      left += wanted[row] - std::min(wanted[row], runs_of(row));
    if (left == 0) return true;
    runner::Progress progress(work_, 0, left);
    const std::uint32_t rounds = std::ranges::max(wanted);
    std::uint32_t round = 0;
    for (std::uint64_t done = 0; done < left;) {
      std::vector<Turn> turns;
      for (; round < rounds && turns.size() < kRunsOfBatch; ++round)
        for (std::size_t row = 0; row < variants_.size(); ++row)
          if (round >= runs_of(row) && round < wanted[row]) turns.push_back({row, round});
      runner::LaterBatch batch(progress, done);
      if (!run_batch(turns, batch)) return false;
      done += turns.size();
    }
    return true;
  }

  /// Makes the runs of `turns`. Except for the first round, a round is merged only once it is complete.
  /// Returns false after an interruption or an error.
  bool run_batch(const std::vector<Turn>& turns, runner::RunWatcher& watch) {
    std::vector<scenario::Scenario> scenarios;
    for (const auto& [row, round] : turns)
      scenario::set_seed(scenarios.emplace_back(variants_[row].scenario),
                         variants_[row].scenario.seed + round);
    std::size_t merged = 0;
    std::vector<runner::Runs> of_round;
    const auto take = [&](std::size_t index, runner::Runs run) {
      if (!runner_.interrupted()) merged_[turns[index].row].thrown = run.thrown;
      if (!run.outcome || run.outcome->interrupted) return false;
      of_round.push_back(std::move(run));
      const std::uint32_t round = turns[index].round;
      if (round > 0 && index + 1 < turns.size() && turns[index + 1].round == round) return true;
      for (runner::Runs& each : std::exchange(of_round, {})) {
        runner::Runs& row = merged_[turns[merged++].row];
        runner::merge_next(row.outcome, std::move(each.outcome).value());
        row.spent += each.spent;
      }
      return true;
    };
    runner_.run_each(scenarios, take, watch);
    return merged == turns.size();
  }

  /// Returns the index of each row that needs more runs, with the index of its reference row.
  std::vector<std::pair<std::size_t, std::size_t>> undecided_rows(const ComparePlan& plan) const {
    report::ComparisonResult comparison = {.rows = {}, .stages = kStages, .has_gate = plan.has_gate};
    for (auto [variant, merged] : std::views::zip(variants_, merged_)) {
      const metrics::Outcome& outcome = merged.outcome.value();
      comparison.rows.push_back(
          {.settings = variant.settings,
           .result = {variant.scenario, outcome, verdict::evaluate(variant.scenario, outcome)}});
    }
    set_against(comparison, plan.reference, plan.error);
    std::vector<std::pair<std::size_t, std::size_t>> open;
    for (std::size_t i = 0; i < variants_.size(); ++i) {
      const report::VariantResult& row = comparison.rows[i];
      const report::VariantResult& reference = *report::reference_for(comparison, row);
      if (needs_more_runs(comparison, row, reference) ||
          (!plan.has_gate && has_open_bound(variants_[i], row.result.evaluation)))
        open.emplace_back(i, static_cast<std::size_t>(&reference - comparison.rows.data()));
    }
    return open;
  }

  runner::Runner& runner_;
  const std::vector<Variant>& variants_;
  runner::WorkPlan work_;
  std::vector<runner::Runs> merged_;
};

}  // namespace

std::vector<runner::Runs> run_until_decided(runner::Runner& runner, const std::vector<Variant>& variants,
                                            const ComparePlan& plan, runner::Listener& listener) {
  return ComparedRows(runner, variants, listener).run_until_decided(plan);
}

std::vector<runner::Runs> run_equally_often(runner::Runner& runner, const std::vector<Variant>& variants,
                                            std::uint32_t runs, runner::Listener& listener) {
  return ComparedRows(runner, variants, listener).run_equally_often(runs);
}

}  // namespace hearsay::compare
