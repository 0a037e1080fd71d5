#pragma once

// Records for each version and node when the node was told the version, and whether it holds it.

#include <algorithm>
#include <cstdint>
#include <vector>

#include "base/batch.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"

namespace hearsay::workload {

class History {
 public:
  /// The write of one version.
  struct Write {
    NodeId node;  ///< the node that a client asked
    Tick acknowledged = kNever;
    bool sent = false;  ///< some node sent the version to another one
  };

  /// One version at one node.
  struct Trail {
    Tick told = kNever;         ///< when the node was first told, since it was last killed
    Tick told_before = kNever;  ///< when it was first told in an earlier life
    Tick killed = kNever;       ///< when that earlier life ended
    NodeId from = kInitiator;   ///< who told it first
    Tick seen = kNever;         ///< when a read showed it first
    Tick kept = kNever;       ///< when a read last showed it; kNever if the node was killed while it held it
    Tick lacked = kNever;     ///< when a read first showed that the node lacks it
    bool held = false;        ///< at the last read
    std::uint32_t tells = 0;  ///< messages that told it to the node
    std::uint32_t sends = 0;  ///< messages of the node that told it to others
    std::uint32_t dropped = 0;   ///< messages to the node that faults dropped
    Fate by = kGoesOn;           ///< the fault that dropped the last of them
    bool by_several = false;     ///< other faults dropped some, too
    std::uint32_t refused = 0;   ///< messages that came while the node was down
    NodeId sender = kInitiator;  ///< who sent the last dropped or refused message

    /// When the node first had the version, in any life; kNever: it never had.
    Tick first() const { return std::min({told, told_before, seen}); }
    /// The node lost the version, and no fault caused that.
    bool lost_alive() const { return kept != kNever && lacked != kNever; }
    /// Whether the node told others. One answer to each message that told it does not count.
    bool was_passed_on() const { return sends > tells; }
  };

  /// One node.
  struct Life {
    Tick killed = kNever;      ///< when a fault last killed it
    bool wiped = false;        ///< that fault emptied its folder
    bool sends_other = false;  ///< it sent a message in which no version was found
  };

  explicit History(NodeId nodes) : lives_(nodes) {}

  /// A client asked a node to write the next version. Later the node acknowledged it.
  void asked(NodeId node);
  void acknowledged(Slot slot, Tick now);

  /// What became of a message that tells the version: it arrived, a fault dropped it, or the receiver was
  /// down.
  void told(Slot slot, NodeId from, NodeId to, Tick now);
  void dropped(Slot slot, NodeId from, NodeId to, Fate by);
  void refused(Slot slot, NodeId from, NodeId to);

  /// A node sent another one a message in which no version was found.
  void sent_other(NodeId from) { lives_[from].sends_other = true; }

  /// A fault killed the node, and may have wiped its folder. It comes back with what it kept.
  void killed(NodeId node, bool wiped, Tick now);

  /// A node answered a read: it holds exactly these versions. Numbers that are not versions are ignored.
  void read(NodeId node, const std::vector<Version>& held, Tick now);

  NodeId nodes() const { return static_cast<NodeId>(lives_.size()); }
  Slot versions() const { return static_cast<Slot>(writes_.size()); }
  const Write& write(Slot slot) const { return writes_[slot]; }
  const Trail& trail(Slot slot, NodeId node) const { return trails_[std::size_t{slot} * nodes() + node]; }
  const Life& life(NodeId node) const { return lives_[node]; }

  bool is_version(Version number) const { return number >= 1 && number <= Version{versions()}; }
  bool is_acknowledged(Slot slot) const { return writes_[slot].acknowledged != kNever; }
  bool none_acknowledged() const {
    return std::ranges::all_of(writes_, [](const Write& each) { return each.acknowledged == kNever; });
  }
  bool may_know(Slot slot, NodeId node) const {
    return writes_[slot].node == node || trail(slot, node).first() != kNever;
  }

  /// When a node learned a version. kNever if the node did not hold it at the last read.
  Tick learned(Slot slot, NodeId node) const {
    return trail(slot, node).held ? trail(slot, node).first() : kNever;
  }

  /// Which node told the version to `node` first. kInitiator: a client did. `node` itself: no message was
  /// seen.
  NodeId teller(Slot slot, NodeId node) const {
    const NodeId from = trail(slot, node).from;
    return from == kInitiator && node != writes_[slot].node ? node : from;
  }

  /// Whether all these nodes hold all versions that were acknowledged.
  bool complete(const std::vector<NodeId>& nodes) const;

 private:
  Trail& at(Slot slot, NodeId node) { return trails_[std::size_t{slot} * nodes() + node]; }

  std::vector<Life> lives_;
  std::vector<Write> writes_;
  std::vector<Trail> trails_;  // by version and node
};

}  // namespace hearsay::workload
