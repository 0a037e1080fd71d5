#pragma once

// The workload of a key-value server: clients overwrite and delete a few keys, and all nodes must eventually
// serve the same values. In a registry (`owned = true`), each key belongs to one node, which gets all writes
// to that key.

#include <cstdint>
#include <set>
#include <vector>

#include "history/history_event.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::workload {

/// What one write does to a map.
struct MapOperation {
  std::uint32_t key;
  bool deletes;
  /// Whether the write immediately follows the previous one, with the same key. It goes to another node,
  /// unless the key has an owner.
  bool races;
};

MapOperation access_of(const scenario::Scenario& scenario, Version version);

/// Assigns keys to the writes of a map, and decides which of them are deletes.
class KeyChooser {
 public:
  /// `writers` is the number of nodes to which clients write. `scenario` must outlive this object.
  KeyChooser(const scenario::Scenario& scenario, std::size_t writers)
      : scenario_(scenario), present_(writers) {}

  /// Sets `key` and `deletes` of `write`, if the workload is a map. `writer` is the index of the write's node
  /// among the nodes with clients.
  void give_key(history::Operation& write, NodeId writer);

 private:
  const scenario::Scenario& scenario_;
  // By owner: the keys that it has set, and not deleted since.
  std::vector<std::set<std::uint32_t>> present_;
};

}  // namespace hearsay::workload
