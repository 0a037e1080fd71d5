#include "cli/runs/added_runs.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/formatting.hpp"
#include "base/unicode.hpp"
#include "cli/output/output_directory.hpp"
#include "runner/worlds.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::cli {
namespace {

// The budgets for added runs. The first is shared by the whole command, and the others apply to each
// scenario.
constexpr std::uint64_t kMessagesOfSimulations = 100'000'000;  // About 10 to 40 s on one processor.
constexpr std::uint64_t kCallsOfPrograms = 1'200'000;          // System calls; about one processor minute.
constexpr Duration kTimeOfLiveRuns = 30 * kSecond;             // The summed duration of the runs.

constexpr std::uint32_t kMaxSimulatedRuns = 1'000'000;
constexpr std::uint32_t kMaxOtherRuns = 10'000;  // Also the only limit of --repeat auto.
constexpr std::uint32_t kStepOfPrograms = 4;

bool is_program(const scenario::Scenario& scenario) { return !scenario.programs.command.empty(); }

/// Returns how many runs of live nodes or of a program the budget allows in total, from the cost of the runs
/// so far.
std::uint64_t affordable_runs(const metrics::Outcome& merged) {
  if (!merged.programs)
    return static_cast<std::uint64_t>(
        1 + kTimeOfLiveRuns / std::max<Duration>(merged.duration / merged.runs, 100 * kMillisecond));
  if (merged.lag) return 1;  // The program ran in real time, where work is not counted.
  const std::uint64_t own = merged.programs->effort.unshared().calls;
  const std::uint64_t shared = merged.programs->effort.total().calls - own;
  return (kCallsOfPrograms - std::min(kCallsOfPrograms, shared)) * merged.runs /
         std::max<std::uint64_t>(own, 1);
}

}  // namespace

AddedRuns::AddedRuns(const std::vector<scenario::Scenario>& scenarios, const RunOptions& options)
    : scenarios_(scenarios), options_(options) {
  for (const scenario::Scenario& scenario : scenarios) rates_ += verdict::count_rates(scenario);
}

bool AddedRuns::may_add(const scenario::Scenario& scenario) const {
  if (options_.repeat_of(scenario) || verdict::count_rates(scenario) == 0) return false;
  if (options_.is_repeat_auto) return true;
  if (options_.check_determinism) return false;
  return !is_program(scenario) || !(options_.stop || is_in_output_directory(scenario.file));
}

bool AddedRuns::is_expensive(const scenario::Scenario& scenario) const {
  return !options_.is_repeat_auto && !runner::world_named(scenario.world).deterministic;
}

void AddedRuns::allow(std::size_t index, runner::Job& job, runner::WorkPlan& plan) const {
  const scenario::Scenario& scenario = scenarios_[index];
  if (!may_add(scenario)) return;
  const bool is_simulated = !options_.is_repeat_auto && !is_expensive(scenario);
  const std::uint32_t max = is_simulated ? kMaxSimulatedRuns : kMaxOtherRuns;
  job.max_runs = max;
  // If all runs write to the same log files, add them one at a time, so that a failing run is the last one
  // and its logs remain.
  if (is_program(scenario) && is_expensive(scenario))
    job.step = scenario.programs.logs.empty() ? kStepOfPrograms : 1;

  if (is_simulated) {
    job.enough = [this, &scenario, &plan, index, max](const metrics::Outcome& merged) {
      const std::uint64_t budget = kMessagesOfSimulations / scenarios_.size();
      const std::uint64_t per_run = std::max<std::uint64_t>(merged.messages.sent / merged.runs, 1);
      plan.expect(index, std::min<std::uint64_t>(budget / per_run + 1, max));
      plan.set_estimate(runner::EstimateKind::at_most);
      return merged.messages.sent >= budget || verdict::rates_decided(scenario, merged, rates_);
    };
    return;
  }
  job.enough = [this, &scenario, &plan, index, max,
                expected = std::uint64_t{0}](metrics::Outcome merged) mutable {
    if (is_expensive(scenario)) merged.sequential = merged.runs > 1;
    const std::uint64_t limit = is_expensive(scenario) ? affordable_runs(merged) : max;
    const std::uint64_t needed =
        verdict::runs_for_verdict(scenario, merged, rates_, std::min<std::uint64_t>(limit, max));
    // `needed` is always a multiple of the number of runs so far, so it gets coarser as runs are added. Keep
    // the earlier, finer estimate `expected` while it is still ahead of the runs so far, and rounds up to
    // `needed`.
    if (expected > needed || expected + merged.runs <= needed || expected <= merged.runs) expected = needed;
    plan.expect(index, expected);
    plan.set_estimate(runner::EstimateKind::about);
    return is_expensive(scenario) ? needed == 0 : verdict::rates_decided(scenario, merged, rates_);
  };
}

void AddedRuns::correct_sequential_flag(const scenario::Scenario& scenario, metrics::Outcome& merged) const {
  if (may_add(scenario) && is_expensive(scenario)) merged.sequential = merged.runs > 1;
}

std::string cost_of_decision(const report::Result& result, Duration spent) {
  const metrics::Outcome& outcome = result.outcome;
  if (!outcome.programs || outcome.lag || outcome.interrupted ||
      result.evaluation.verdict != verdict::Verdict::inconclusive)
    return "";
  std::uint64_t runs = 0;
  for (const verdict::ExpectationResult& evaluated : result.evaluation.expectations)
    if (evaluated.severity == scenario::Severity::fail) runs = std::max(runs, evaluated.runs_to_decide);
  if (runs == 0) return "";
  const metrics::SearchEffort& effort = outcome.programs->effort;
  const double share_of_run = static_cast<double>(effort.unshared().calls) /
                              static_cast<double>(std::max<std::uint64_t>(effort.total().calls, 1)) /
                              outcome.runs;
  return fmt::format(
      "{}: a decision needs about {} in all, which take about {} of processor time",
      printable(result.scenario.file), format_count(runs, "run"),
      runner::in_words(static_cast<double>(spent) / kSecond * share_of_run * static_cast<double>(runs)));
}

}  // namespace hearsay::cli
