#include "programs/workload/map.hpp"

#include "base/random.hpp"
#include "programs/workload/kinds.hpp"

namespace hearsay::workload {

Kind map() { return {.name = scenario::kWorkloadOfMaps, .usual_versions = 40, .first_value = 1}; }

/// The first versions never delete: they show that the description is right.
Access access_of(const scenario::Scenario& scenario, Version version) {
  constexpr Version kOnlyWrite = 4;
  const auto drawn = [key = Key(scenario.seed, "keys")](Version of) {
    return key.block(static_cast<Slot>(of), 0, 0, 0);
  };
  const bool is_usual = version > kOnlyWrite && version <= static_cast<Version>(scenario.publish.versions);
  const bool races = is_usual && version % 2 == 0 && drawn(version)[0] % 2 == 0;
  return {.key = 1 + drawn(races ? version - 1 : version)[1] % scenario.publish.keys,
          .deletes = is_usual && scenario.programs.server && scenario.programs.server->erase &&
                     drawn(version)[2] % 3 == 0,
          .races = races};
}

void give_key(const scenario::Scenario& scenario, history::Operation& write) {
  if (!scenario::is_map(scenario)) return;
  const Access access = access_of(scenario, write.version);
  write.key = access.key;
  write.deletes = access.deletes;
}

}  // namespace hearsay::workload
