#pragma once

// Translates a Compose file into a description. Each service becomes a [[nodes.group]], and all networks are
// merged into one.

#include <string>
#include <vector>

#include "scenario/compose/project.hpp"

namespace hearsay::scenario::compose {

struct ComposeResult {
  Table tree;
  std::vector<std::string> notes;  ///< Notices for the user, such as which keys were ignored.
};

/// Returns the description for `project`. `services` holds the per-service overrides from the key `services`
/// of a description that extends the Compose file. Throws `InputError`.
ComposeResult description_of(const Project& project, const Table& services);

}  // namespace hearsay::scenario::compose
