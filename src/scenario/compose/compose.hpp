#pragma once

// Reads a compose file as a description. Each service becomes a group, and all networks become one.

#include <string>
#include <vector>

#include "scenario/compose/project.hpp"

namespace hearsay::scenario::compose {

struct ComposeResult {
  Table tree;
  std::vector<std::string> notes;  ///< These sentences tell the user what has no effect.
};

/// `services` is the table of that name in a description that extends the file. Throws InputError.
ComposeResult description_of(const Project& project, const Table& services);

}  // namespace hearsay::scenario::compose
