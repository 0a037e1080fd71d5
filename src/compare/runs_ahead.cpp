#include "compare/runs_ahead.hpp"

#include <optional>
#include <utility>

#include "checks/kinds.hpp"
#include "compare/checked_runs.hpp"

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

void run_ahead(runner::Runner& runner, const std::vector<CheckJob>& all,
               const std::vector<PlannedStage>& stages, runner::WorkPlan& plan, const StageCallback& take) {
  std::vector<scenario::Scenario> scenarios;
  for (const auto& [job, scenario, first, end] : stages)
    for (std::uint32_t run = first; run < end; ++run)
      scenario::set_seed(scenarios.emplace_back(scenario), all[job].scenario.seed + run);

  std::size_t stage = 0;
  std::vector<runner::Runs> completed;
  StageProgress watch;
  const auto show_stage = [&] {
    const auto& [job, scenario, first, end] = stages[stage];
    watch.current.emplace(plan, job, end - first, title_of_job(all, job));
  };
  const auto take_run = [&](std::size_t /*index*/, runner::Runs run) {
    const bool continues =
        run.outcome && !run.outcome->interrupted && checks::storm_in(*run.outcome) == nullptr;
    completed.push_back(std::move(run));
    watch.current.value().count(completed.size());
    if (continues && stages[stage].first + completed.size() < stages[stage].end) return true;
    watch.current.reset();
    if (!take(stage, std::exchange(completed, {})) || !continues || ++stage == stages.size()) return false;
    show_stage();
    return true;
  };
  show_stage();
  runner.run_each(scenarios, take_run, watch);
}

}  // namespace hearsay::compare
