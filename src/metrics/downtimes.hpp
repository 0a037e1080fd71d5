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

  /// Returns the fault of each downtime that explains why `node` is missing a version. A downtime does so if
  /// it ended after `published`, and either began by `last_learned`, wiped the node, or still lasts.
  ///
  /// If there is none, the first downtime after `published` counts, unless `has_drops` says that dropped
  /// messages are another explanation.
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
