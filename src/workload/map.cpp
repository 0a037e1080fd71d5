#include "workload/map.hpp"

#include "base/random.hpp"
#include "workload/kinds.hpp"

namespace hearsay::workload {

Kind map() { return {.name = scenario::kWorkloadOfMaps, .usual_versions = 40, .first_value = 1}; }

/// The first few writes are never deletes, so that they can show that the description works. Of the later
/// ones, a third are deletes, and a quarter race with the previous write.
MapOperation access_of(const scenario::Scenario& scenario, Version version) {
  constexpr Version kOnlyWrite = 4;
  const auto drawn = [key = RandomKey(scenario.seed, "keys")](Version of) {
    return key.block(static_cast<VersionIndex>(of), 0, 0, 0);
  };
  const bool is_usual = version > kOnlyWrite && version <= static_cast<Version>(scenario.publish.versions);
  const bool races = is_usual && version % 2 == 0 && drawn(version)[0] % 2 == 0;
  return {.key = 1 + drawn(races ? version - 1 : version)[1] % scenario.publish.keys,
          .deletes = is_usual && scenario.programs.server && scenario.programs.server->erase &&
                     drawn(version)[2] % 3 == 0,
          .races = races};
}

/// With `owned = true`, each key belongs to one of the n nodes that take writes: the first owns the keys 1, 1
/// + n, 1 + 2n, and so on. An owner deletes only a key that it has set, so that each delete leaves a
/// tombstone.
void KeyChooser::give_key(history::Operation& write, NodeId writer) {
  if (!scenario::is_map(scenario_)) return;
  const MapOperation access = access_of(scenario_, write.version);
  write.key = access.key;
  write.deletes = access.deletes;
  if (!scenario_.programs.owned) return;

  const auto owners = static_cast<std::uint32_t>(present_.size());
  const std::uint32_t own_keys = (scenario_.publish.keys - writer - 1) / owners + 1;
  write.key = 1 + writer + owners * ((access.key - 1) / owners % own_keys);
  std::set<std::uint32_t>& present = present_[writer];
  write.deletes &= !present.empty();
  if (write.deletes) {
    const auto next = present.lower_bound(write.key);
    write.key = present.extract(next == present.end() ? present.begin() : next).value();
  } else {
    present.insert(write.key);
  }
}

}  // namespace hearsay::workload
