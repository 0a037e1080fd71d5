#include "compare/runs_ahead.hpp"

#include <optional>
#include <utility>

#include "checks/kinds.hpp"
#include "compare/checked_runs.hpp"

namespace hearsay::compare {
namespace {

/// Shows the progress of the look whose runs come next.
class LookProgress final : public runner::RunWatcher {
 public:
  void progress(const engine::Progress& progress) override {
    if (current) current->progress(progress);
  }

  std::optional<runner::Progress> current;
};

}  // namespace

void run_ahead(runner::Runner& runner, const std::vector<CheckJob>& all,
               const std::vector<PlannedLook>& looks, runner::WorkPlan& plan, const TakeLook& take) {
  std::vector<scenario::Scenario> scenarios;
  for (const auto& [job, scenario, first, end] : looks)
    for (std::uint32_t run = first; run < end; ++run)
      scenario::set_seed(scenarios.emplace_back(scenario), all[job].scenario.seed + run);

  std::size_t look = 0;
  std::vector<runner::Runs> made;
  LookProgress watch;
  const auto show_look = [&] {
    const auto& [job, scenario, first, end] = looks[look];
    watch.current.emplace(plan, job, end - first, title_of_job(all, job));
  };
  const auto take_run = [&](std::size_t /*index*/, runner::Runs run) {
    const bool goes_on =
        run.outcome && !run.outcome->interrupted && checks::storm_in(*run.outcome) == nullptr;
    made.push_back(std::move(run));
    watch.current.value().count(made.size());
    if (goes_on && looks[look].first + made.size() < looks[look].end) return true;
    watch.current.reset();
    if (!take(look, std::exchange(made, {})) || !goes_on || ++look == looks.size()) return false;
    show_look();
    return true;
  };
  show_look();
  runner.run_each(scenarios, take_run, watch);
}

}  // namespace hearsay::compare
