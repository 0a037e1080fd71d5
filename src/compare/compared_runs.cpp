#include "compare/compared_runs.hpp"

#include "base/units.hpp"
#include "checks/after_load.hpp"
#include "scenario/keys.hpp"

namespace hearsay::compare {

std::vector<std::string> watch_traffic(scenario::Scenario& scenario) {
  const bool lasts_long_enough = scenario.clients.quiet.value_or(kNever) / 2 >= checks::kTimeAfterLoad;
  if (!scenario.programs.server || scenario.clients.watch || lasts_long_enough) return {};
  scenario.clients.watch = checks::kTimeAfterLoad;
  return {"clients.watch=" + format_duration(checks::kTimeAfterLoad)};
}

bool set_retry_as_at_first(scenario::Scenario& scenario) {
  const bool has_initiator = scenario.programs.command.empty() && scenario.publish.entries == 0;
  if (!has_initiator || scenario::keys_of(*scenario.written).contains("publish.retry")) return false;
  scenario.publish.retry = false;
  return true;
}

}  // namespace hearsay::compare
