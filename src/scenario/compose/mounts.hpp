#pragma once

// Translates the `volumes`, `tmpfs`, `configs` and `secrets` of a Compose service.

#include <set>
#include <string>
#include <vector>

#include "scenario/compose/project.hpp"

namespace hearsay::scenario::compose {

struct ServiceMount {
  /// The entry for [[nodes.container.mounts]].
  Table written;
  /// The volume name or host directory, which other containers may also mount. Empty if the mount cannot be
  /// shared.
  std::string source = {};
};

/// Returns the mounts of `service`. Adds unsupported options to `ignored`. Throws `InputError`.
std::vector<ServiceMount> mounts_of(const Yaml& service, const Project& project,
                                    std::set<std::string>& ignored);

}  // namespace hearsay::scenario::compose
