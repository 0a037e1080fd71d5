#include "scenario/phase.hpp"

#include "scenario/fault_times.hpp"

namespace hearsay::scenario {

std::vector<Phase> phases(const Scenario& scenario) {
  std::vector<Phase> all;
  const RunConfig& run = scenario.run;
  if (run.warmup > 0) all.push_back({std::string(kWarmup), {.at = 0, .length = run.warmup}});
  if (run.settle > 0 && scenario.publish.versions != kEndless)
    all.push_back({std::string(kSettle), {.at = settles_from(scenario)}});
  for (const Fault& fault : scenario.faults)
    all.push_back({fault.name,
                   {fault.window.at, length_of_opening(fault, scenario.cluster.nodes), fault.window.every}});
  return all;
}

}  // namespace hearsay::scenario
