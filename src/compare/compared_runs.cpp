#include "compare/compared_runs.hpp"

#include "base/units.hpp"
#include "checks/after_load.hpp"

namespace hearsay::compare {

std::vector<std::string> watch_traffic(scenario::Scenario& scenario) {
  const bool lasts_long_enough = scenario.clients.quiet.value_or(kNever) / 2 >= checks::kTimeAfterLoad;
  if (!scenario.programs.server || scenario.clients.watch || lasts_long_enough) return {};
  scenario.clients.watch = checks::kTimeAfterLoad;
  return {"clients.watch=" + format_duration(checks::kTimeAfterLoad)};
}

}  // namespace hearsay::compare
