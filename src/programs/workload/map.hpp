#pragma once

// The workload of a server with keys: clients overwrite and delete a few keys, and all nodes must serve the
// same in the end.

#include <cstdint>

#include "programs/history/record.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::workload {

/// What a version does to a map.
struct Access {
  std::uint32_t key;
  bool deletes;
  bool races;  ///< it follows the version before it at once, with the same key, at another node
};

Access access_of(const scenario::Scenario& scenario, Version version);

/// Completes a write, if the workload is a map.
void give_key(const scenario::Scenario& scenario, history::Operation& write);

}  // namespace hearsay::workload
