// The key "build" of a service.
#pragma once

#include <set>
#include <string>

#include "scenario/compose/project.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario::compose {

/// Returns the table "build" of its container, and adds the keys without effect to `ignored`. Throws
/// InputError.
Table build_of(const Yaml& build, const Project& project, std::set<std::string>& ignored);

}  // namespace hearsay::scenario::compose
