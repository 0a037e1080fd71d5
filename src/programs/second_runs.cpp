#include "programs/second_runs.hpp"

#include "base/errors.hpp"
#include "base/text.hpp"
#include "faults/heal.hpp"
#include "programs/calm.hpp"
#include "programs/phases.hpp"
#include "programs/transcript.hpp"

namespace hearsay::programs {
namespace {

scenario::Scenario without_some(const scenario::Scenario& scenario, const std::set<Fate>& faults) {
  scenario::Scenario other = without_faults(scenario);
  other.programs.checks = scenario.programs.checks;
  other.expectations = scenario.expectations;
  std::erase_if(other.expectations,
                [](const scenario::Expectation& each) { return each.condition.metric == scenario::Metric::recovery; });
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
    if (!faults.contains(static_cast<Fate>(i + 1))) other.faults.push_back(scenario.faults[i]);
    if (scenario.programs.server) other.run.length = std::max(other.run.length, scenario.faults[i].window.at);
  }
  if (const std::optional<faults::Outage> outage = faults::outage(scenario);
      outage && scenario.programs.server)
    other.run.length = std::max(other.run.length, outage->heals);
  other.run.length = std::max(other.run.length, scenario.run.length);
  return other;
}

}  // namespace

checks::RunWithout runs_without(const scenario::Scenario& scenario, run::Observer& observer, bool is_virtual,
                                Tick open_until) {
  return [&scenario, &observer, is_virtual,
          open_until](const std::set<Fate>& faults) -> std::optional<std::vector<measure::Finding>> {
    Unseen unseen(observer);
    Transcript unused;
    try {
      OneRun run =
          run_once(without_some(scenario, faults), unseen, is_virtual ? &unused : nullptr, open_until);
      return std::move(run.outcome.programs.value().findings);
    } catch (const CannotRun&) {
      return {};
    }
  };
}

}  // namespace hearsay::programs
