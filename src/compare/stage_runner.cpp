#include "compare/stage_runner.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace hearsay::compare {
namespace {

/// Shows the progress of the stage whose results come next.
class StageProgress final : public runner::RunWatcher {
 public:
  void progress(const engine::Progress& progress) override {
    if (current) current->progress(progress);
  }

  std::optional<runner::Progress> current;
};

}  // namespace

void StageRunner::run(const std::vector<PlannedStage>& stages) {
  std::vector<PlannedStage> of_programs;
  for (const PlannedStage& each : stages)
    each.runs->work().scenario.programs.command.empty() ? run_built_in(each) : of_programs.push_back(each);
  for (const Side side : {Side::older, Side::newer}) {
    run_programs(of_programs, side);
    for (const PlannedStage& each : of_programs) each.runs->note_older_runs();
  }
}

void StageRunner::run_built_in(const PlannedStage& planned) try {
  CheckedRuns& runs = *planned.runs;
  Stage stage = planned.stage;
  if (runs.work().measure_older) {
    std::optional<baseline::BaselineEntry> before = runs.work().measure_older();
    if (!before) return;
    runs.set_old_results(*std::move(before));
    stage.newer = runs.work().runs;
  }
  for (const Side side : {Side::older, Side::newer}) {
    if (stage.of(side) == 0) continue;
    const runner::Stopwatch stopwatch;
    runner::Progress progress(plan_, planned.job, stage.of(side), title_of(planned));
    if (auto all = runner::run_merged(runner_, runs.scenario_of(side), stage.of(side), progress))
      runs.set_merged(side, *std::move(all), stopwatch.passed());
  }
  runs.note_older_runs();
} catch (...) {
  planned.runs->set_error(std::current_exception());
}

/// Makes the runs of one side. Older runs in real time are made together with the newer ones.
void StageRunner::run_programs(std::vector<PlannedStage> stages, Side side) {
  // Limits memory, since each run of a batch needs a copy of the scenario.
  constexpr std::size_t kRunsOfBatch = 512;
  while (!runner_.interrupted()) {
    std::vector<PlannedRun> batch;
    std::vector<scenario::Scenario> scenarios;
    for (const PlannedStage& each : stages) {
      const CheckedRuns& runs = *each.runs;
      const auto plan = [&](Side own, std::uint32_t number) {
        if (number < runs.runs(own) || number >= each.stage.of(own) ||
            (own == Side::older && !runs.work().older))
          return;
        scenario::set_seed(scenarios.emplace_back(runs.scenario_of(own)), runs.work().scenario.seed + number);
        batch.push_back({&each, own});
      };
      const bool takes_turns = runs.is_in_real_time();
      if (runs.thrown() || (takes_turns && side == Side::older)) continue;
      for (std::uint32_t number = 0;
           number < std::max(each.stage.older, each.stage.newer) && batch.size() < kRunsOfBatch; ++number) {
        if (takes_turns) plan(Side::older, number);
        plan(side, number);
      }
    }
    if (batch.empty()) return;
    const std::vector<const CheckedRuns*> ended = run_batch(batch, scenarios, side);
    std::erase_if(stages, [&](const PlannedStage& each) { return std::ranges::contains(ended, each.runs); });
  }
}

/// Returns the scenario that has ended its stage early, if any. That cancels the rest of the batch.
std::vector<const CheckedRuns*> StageRunner::run_batch(const std::vector<PlannedRun>& batch,
                                                       const std::vector<scenario::Scenario>& scenarios,
                                                       Side side) {
  StageProgress watch;
  std::size_t first = 0;  // The first run of the stage that `watch` shows.
  const auto show_stage = [&](std::size_t index) {
    const PlannedStage* const owner = batch[first = index].owner;
    watch.current.emplace(plan_, owner->job, std::ranges::count(batch, owner, &PlannedRun::owner),
                          title_of(*owner));
  };
  std::vector<const CheckedRuns*> ended;
  const auto take = [&](std::size_t index, runner::Runs run) {
    const auto& [owner, own_side] = batch[index];
    if (runner_.interrupted()) run.thrown = nullptr;
    if (!owner->runs->add(own_side, std::move(run))) ended.push_back(owner->runs);
    watch.current.value().count(index + 1 - first);
    if (index + 1 < batch.size() && batch[index + 1].owner != owner) show_stage(index + 1);
    return ended.empty();
  };
  show_stage(0);
  (side == Side::older ? of_older_ : runner_).run_each(scenarios, take, watch);
  return ended;
}

/// Returns a scenario's title for the progress line, such as "loss (3 of 18)".
std::string StageRunner::title_of(const PlannedStage& planned) const {
  return planned.runs->work().scenario.name +
         (jobs_ > 1 ? fmt::format(" ({} of {})", planned.job + 1, jobs_) : "");
}

}  // namespace hearsay::compare
