#pragma once

#include <cstddef>
#include <vector>

#include "base/ids.hpp"
#include "base/message_batch.hpp"

namespace hearsay::metrics {

/// Records the messages of one version that did not reach a node that was missing the version. Each record
/// has the fault that dropped the message, and the receiver's incarnation, since a miss does not explain why
/// a later incarnation is missing the version.
///
/// There may be more misses than nodes. So a miss takes only 4 bytes in a node's first few incarnations, and
/// little memory is reserved ahead.
class MissedMessages {
 public:
  void add(NodeId to, Incarnation incarnation, FaultId by) {
    if (incarnation < kFewIncarnations)
      alike(incarnation, by).add(to);
    else
      others_.push_back({to, incarnation, by});
  }

  void clear() { *this = MissedMessages(); }

  /// Calls `each(to, incarnation, by)` for every missed message, in no particular order.
  template <typename Each>
  void for_each(Each each) const {
    for (const MissGroup& alike : groups_)
      for (std::size_t i = 0; i < alike.nodes.size; ++i) each(alike.nodes[i], alike.incarnation, alike.by);
    for (const Miss& miss : others_) each(miss.to, miss.incarnation, miss.by);
  }

 private:
  static constexpr Incarnation kFewIncarnations = 8;

  struct Miss {
    NodeId to;
    Incarnation incarnation;
    FaultId by;
  };

  /// A list of nodes in fixed-size chunks. A vector that doubles its capacity would take most of the memory
  /// of a large run.
  struct List {
    static constexpr std::size_t kPiece = 256;

    std::vector<std::vector<NodeId>> pieces;
    std::size_t size = 0;

    NodeId operator[](std::size_t i) const { return pieces[i / kPiece][i % kPiece]; }
    void add(NodeId node) {
      if (size++ % kPiece == 0) pieces.emplace_back().reserve(kPiece);
      pieces.back().push_back(node);
    }
  };

  /// The receivers of all misses that have the same incarnation and the same cause.
  struct MissGroup {
    Incarnation incarnation;
    FaultId by;
    List nodes = {};
  };

  List& alike(Incarnation incarnation_index, FaultId by) {
    for (MissGroup& those : groups_)
      if (those.incarnation == incarnation_index && those.by == by) return those.nodes;
    return groups_.emplace_back(MissGroup{incarnation_index, by}).nodes;
  }

  std::vector<MissGroup> groups_;  // Has few entries, so a linear search is enough.
  std::vector<Miss> others_;
};

}  // namespace hearsay::metrics
