#include "faults/traits.hpp"

#include "faults/restarts.hpp"

namespace hearsay::faults {

scenario::FaultTraits usual_traits(const scenario::Fault& rule) {
  scenario::FaultTraits traits = {.nodes = rule.find<scenario::Selector>("nodes"),
                                  .delay = rule.find<DurationModel>("delay"),
                                  .downtime_key = kRestart,
                                  .wipes = rule.says("state", "wipe"),
                                  .moves = rule.says("address", "new")};
  if (const auto* const probability = rule.find<double>("probability")) traits.probability = *probability;
  if (const auto* const downtime = rule.find<DurationModel>(kRestart)) traits.downtime = *downtime;
  if (const auto* const grace = rule.find<Duration>("grace")) traits.grace = *grace;
  return traits;
}

}  // namespace hearsay::faults
