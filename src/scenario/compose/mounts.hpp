#pragma once

// The volumes, tmpfs, configs and secrets of a service.

#include <string>
#include <vector>

#include "scenario/compose/project.hpp"

namespace hearsay::scenario::compose {

struct ServiceMount {
  Table written;
  std::string source = {};  ///< It names a folder that other containers may have, too. It may be empty.
  bool is_read_only = false;
};

/// Throws InputError.
std::vector<ServiceMount> mounts_of(const Yaml& service, const Project& project);

}  // namespace hearsay::scenario::compose
