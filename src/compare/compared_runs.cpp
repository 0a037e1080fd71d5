#include "compare/compared_runs.hpp"

#include <algorithm>

#include "base/units.hpp"
#include "checks/after_load.hpp"

namespace hearsay::compare {

std::vector<std::string> watch_traffic(scenario::Scenario& scenario) {
  const bool lasts_long_enough =
      scenario.clients.recovery_period.value_or(kNever) / 2 >= checks::kTimeAfterLoad;
  if (!scenario.programs.server || scenario.clients.watch || lasts_long_enough) return {};
  scenario.clients.watch = checks::kTimeAfterLoad;
  return {"clients.watch=" + format_duration(checks::kTimeAfterLoad)};
}

void vary_ages(scenario::Scenario& scenario, std::vector<std::string>& settings) {
  constexpr Duration kOldest = 2 * kMinute;
  const bool tests_cold_start = std::ranges::any_of(scenario.faults, [](const scenario::Fault& fault) {
    const scenario::Window& window = fault.spread ? fault.spread->earliest : fault.window;
    return fault.is_on_messages && window.at == 0 && window.length != kNever && window.every == 0;
  });
  if (!scenario.programs.server || scenario.programs.time == "real" || scenario.run.age || tests_cold_start ||
      scenario.run.exact_seed || scenario::generates_own_writes(scenario))
    return;
  scenario.run.age = DurationModel{.low = 0, .high = kOldest};
  settings.push_back("run.age=0s.." + format_duration(kOldest));
}

}  // namespace hearsay::compare
