// Translates the key `build` of a Compose service.
#pragma once

#include <set>
#include <string>

#include "scenario/compose/project.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario::compose {

/// Returns the table [nodes.container.build] for a service's `build`. Adds the keys that have no effect to
/// `ignored`. Throws `InputError`.
Table build_of(const Yaml& build, const Project& project, std::set<std::string>& ignored);

}  // namespace hearsay::scenario::compose
