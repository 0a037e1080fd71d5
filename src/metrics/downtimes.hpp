#pragma once

// Remembers when each node was down, and finds the faults that have cost it a version.

#include <cstdint>
#include <vector>

#include "base/message_batch.hpp"
#include "base/sparse.hpp"

namespace hearsay::metrics {

class Downtimes {
 public:
  explicit Downtimes(NodeId nodes) : last_(nodes) {}

  void down(NodeId node, Tick at, FaultId by);
  void up(NodeId node, Tick at);
  void wiped(NodeId node);

  bool has_restarts() const { return has_restarts_; }
  bool was_down_after(NodeId node, Tick at) const { return last_.has(node) && all_[last_[node]].until > at; }

  /// Returns the fault of each downtime that explains why a node lacks a version. Such a downtime overlaps
  /// the spread of the version, wipes the node, or still lasts. Without one, the first later downtime counts,
  /// unless `has_drops` gives another explanation.
  std::vector<FaultId> causes(NodeId node, Tick published, Tick last_learned, bool has_drops) const;

 private:
  struct Downtime {
    Tick from = kEver;
    Tick until = kEver;
    std::uint32_t earlier = 0;  // The index of this node's previous downtime.
    FaultId by = kNoFault;
    bool wipes = false;
  };

  std::vector<Downtime> all_ = std::vector<Downtime>(1);  // Index 0 ends each node's list.
  SparseNodeMap<std::uint32_t> last_;
  bool has_restarts_ = false;
};

}  // namespace hearsay::metrics
