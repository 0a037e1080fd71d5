#pragma once

// The volumes, tmpfs, configs and secrets of a service.

#include <set>
#include <string>
#include <vector>

#include "scenario/compose/project.hpp"

namespace hearsay::scenario::compose {

struct ServiceMount {
  Table written;
  std::string source = {};  ///< It names a folder that other containers may have, too. It may be empty.
};

/// Adds the options that it does not follow to `ignored`. Throws InputError.
std::vector<ServiceMount> mounts_of(const Yaml& service, const Project& project,
                                    std::set<std::string>& ignored);

}  // namespace hearsay::scenario::compose
