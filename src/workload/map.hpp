#pragma once

// The workload of a server with keys: clients overwrite and delete a few keys, and all nodes must serve the
// same in the end. In a registry, each key belongs to one node, which gets all its writes.

#include <cstdint>
#include <set>
#include <vector>

#include "history/history_event.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::workload {

/// What a version does to a map.
struct MapOperation {
  std::uint32_t key;
  bool deletes;
  bool races;  ///< it follows the version before it at once, with the same key; at another node, unless that
               ///< key has an owner
};

MapOperation access_of(const scenario::Scenario& scenario, Version version);

class KeyChooser {
 public:
  /// Clients write to so many nodes. The scenario must outlive this object.
  KeyChooser(const scenario::Scenario& scenario, std::size_t writers)
      : scenario_(scenario), present_(writers) {}

  /// Completes a write, if the workload is a map. `writer` is the index of its node among the writers.
  void give_key(history::Operation& write, NodeId writer);

 private:
  const scenario::Scenario& scenario_;
  std::vector<std::set<std::uint32_t>>
      present_;  // Each owner has set these keys, and not deleted them since.
};

}  // namespace hearsay::workload
