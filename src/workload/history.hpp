#pragma once

// Records for each version and node what reads showed. Beside these facts it keeps hints: which messages
// seemed to tell the version, and what became of them.

#include <algorithm>
#include <cstdint>
#include <optional>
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
    Tick asked;
    Tick acknowledged = kNever;
    bool sent = false;  ///< hint: some node sent the version to another one
  };

  /// One version at one node.
  struct Trail {
    Tick seen = kNever;    ///< when a read showed it first
    Tick unseen = 0;       ///< the node did not serve it before this
    Tick kept = kNever;    ///< when the node last showed it, since it was last killed
    Tick lacked = kNever;  ///< when a read first lacked it after that
    Tick had = kNever;     ///< when the node first showed or acknowledged it
    Tick killed = kNever;  ///< when a fault first killed the node after that
    bool held = false;     ///< at the last read

    // Hints:
    bool by_several = false;     ///< other faults than `by` dropped some, too
    Fate by = kGoesOn;           ///< the fault that dropped the last message
    NodeId from = kInitiator;    ///< who told it first
    Tick told = kNever;          ///< when a message first told it
    Tick told_last = kNever;     ///< when one last did
    Tick missed = kNever;        ///< when a message to the node was last dropped or refused
    NodeId sender = kInitiator;  ///< who sent that
    std::uint32_t dropped = 0;   ///< messages to the node that faults dropped
    std::uint32_t refused = 0;   ///< messages that came while the node was down
  };

  /// One node.
  struct Life {
    Tick killed = kNever;   ///< when a fault last killed it
    bool wiped = false;     ///< that fault emptied its folder
    Tick sent = -1;         ///< when it last sent another node anything
    Tick missed = -1;       ///< when a message to it was last dropped or refused
    Slot held = 0;          ///< how many versions its last read showed
    Slot acknowledged = 0;  ///< how many of these are acknowledged
  };

  explicit History(NodeId nodes) : lives_(nodes) {}

  /// A client asked a node to write the next version. Later the node acknowledged it.
  void asked(NodeId node, Tick now);
  void acknowledged(Slot slot, Tick now);

  /// A fault killed the node, and may have wiped its folder. It comes back with what it kept.
  void killed(NodeId node, bool wiped, Tick now);

  /// A node answered a read that was sent at `asked`: it holds the versions whose slots are true. What is new
  /// there it did not serve before `unseen`.
  struct Change {
    bool is_news = false;
    std::optional<Slot> lost = {};  ///< a version that the node's last read showed, and this one does not
  };
  Change read(NodeId node, const std::vector<bool>& held, Tick unseen, Tick asked, Tick now);

  /// A node sent a message, or a message did not reach its receiver.
  void sent(NodeId from, Tick now) { lives_[from].sent = now; }
  void missed(NodeId to, Tick now) { lives_[to].missed = now; }

  /// What became of a message that seems to tell the version: it arrived, a fault dropped it, or the receiver
  /// was down.
  void told(Slot slot, NodeId from, NodeId to, Tick now);
  void dropped(Slot slot, NodeId from, NodeId to, Fate by, Tick now);
  void refused(Slot slot, NodeId from, NodeId to, Tick now);

  /// A message had other numbers beside values. So what seems to be a value may be such a number.
  void doubt_hints() { doubts_hints_ = true; }

  /// Whether nothing speaks against the hints, and they agree with the reads: some message seemed to tell a
  /// version, and every version that a node served had come from a client or in such a message.
  bool hints_fit() const;

  NodeId nodes() const { return static_cast<NodeId>(lives_.size()); }
  Slot versions() const { return static_cast<Slot>(writes_.size()); }
  Slot acknowledged() const { return acknowledged_; }
  const Write& write(Slot slot) const { return writes_[slot]; }
  const Trail& trail(Slot slot, NodeId node) const { return trails_[std::size_t{slot} * nodes() + node]; }
  const Life& life(NodeId node) const { return lives_[node]; }

  bool is_acknowledged(Slot slot) const { return writes_[slot].acknowledged != kNever; }
  bool may_know(Slot slot, NodeId node) const {
    return writes_[slot].node == node || std::min(trail(slot, node).told, trail(slot, node).seen) != kNever;
  }

  /// Which node seems to have told the version to `node` first. kInitiator: a client did. `node` itself: no
  /// message was seen.
  NodeId teller(Slot slot, NodeId node) const {
    if (node == writes_[slot].node) return kInitiator;
    return trail(slot, node).from == kInitiator ? node : trail(slot, node).from;
  }

 private:
  Trail& at(Slot slot, NodeId node) { return trails_[std::size_t{slot} * nodes() + node]; }
  Trail& miss(Slot slot, NodeId from, NodeId to, Tick now);

  std::vector<Life> lives_;
  std::vector<Write> writes_;
  std::vector<Trail> trails_;  // by version and node
  Slot acknowledged_ = 0;
  bool doubts_hints_ = false;
};

}  // namespace hearsay::workload
