#pragma once

// Records when each node was down, to attribute a missing version to the faults that took the node down.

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

  /// Returns the fault of each downtime that explains why `node` is missing a version. The version was
  /// published at `published`, and last reached some node at `last_learned`. A downtime explains its absence
  /// if it ended after `published`, and also began by `last_learned`, erased the node's data, or still lasts.
  ///
  /// If no downtime does, returns the fault of the first downtime after `published`, unless `has_drops` says
  /// that dropped messages are another explanation.
  std::vector<FaultId> causes(NodeId node, Tick published, Tick last_learned, bool has_drops) const;

 private:
  struct Downtime {
    Tick from = kBeforeAllTime;
    Tick until = kBeforeAllTime;
    std::uint32_t earlier = 0;  // The index of this node's previous downtime.
    FaultId by = kNoFault;
    bool wipes = false;
  };

  // A linked list for each node, newest first. Index 0 is the sentinel that ends each list.
  std::vector<Downtime> all_ = std::vector<Downtime>(1);
  SparseNodeMap<std::uint32_t> last_;
  bool has_restarts_ = false;
};

}  // namespace hearsay::metrics
