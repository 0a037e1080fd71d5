#pragma once

// A model of memberlist's failure detector: which peers each node sees as alive, suspect or dead.
//
// No probes are sent. A node's view of a peer is computed from how long the peer has been down or cut off,
// and from the time that memberlist needs to detect that. So loss and delay never make a node declare a
// healthy peer dead.

#include <cstdint>
#include <vector>

#include "gossip/protocol/protocol.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::protocol {

class MembershipView {
 public:
  /// A peer passes through these states in order, until it is back. Nodes do not gossip to a `long_dead`
  /// peer.
  enum class State { alive, suspect, dead, long_dead };

  /// Reads the parameters `probe`, `suspicion` and `to_dead`.
  explicit MembershipView(const scenario::GossipConfig& gossip);

  State of(Node& me, NodeId peer);

  /// Returns up to `count` distinct random peers whose state is `worst` or better.
  std::vector<NodeId> pick(Node& me, std::uint64_t count, State worst);

  /// Chooses the peer for Serf's attempt to reconnect. Returns one random dead peer with the probability
  /// (dead nodes / alive nodes), and otherwise no peer.
  std::vector<NodeId> pick_dead(Node& me);

  /// Call this when the node has received the state of `peer`. If the node saw that peer as dead, the cluster
  /// merges: all nodes forget the failures that they detected during partitions that have since healed.
  void met(Node& me, NodeId peer);

 private:
  /// For a peer that has been unreachable since `begin`: how long a node takes to suspect it, and to declare
  /// it dead.
  struct Delays {
    Tick begin = kNever;
    Duration suspect = 0;
    Duration dead = 0;
  };
  const Delays& delays(Node& me, Tick begin);

  Duration probe_;
  double suspicion_;
  Duration to_dead_;
  Tick merged_ = kBeforeAllTime;
  std::vector<Delays> delays_;  // By node: the cached last result of `delays`.
};

}  // namespace hearsay::protocol
