#pragma once

// Whom the nodes of memberlist believe to be dead. No probes are sent. A node's belief follows from the time
// for which a peer has been down or cut off, and from the time that memberlist needs to notice that. So loss
// and delay never make a node believe that a healthy peer is dead.

#include <cstdint>
#include <vector>

#include "gossip/protocol/protocol.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::protocol {

class MembershipView {
 public:
  /// A belief only moves from left to right, until the peer is back.
  enum class State { alive, suspect, dead, long_dead };

  /// Reads the parameters `probe`, `suspicion` and `to_dead`.
  explicit MembershipView(const scenario::GossipConfig& gossip);

  State of(Node& me, NodeId peer);

  /// Up to `count` distinct random peers whose state is `worst` or better.
  std::vector<NodeId> pick(Node& me, std::uint64_t count, State worst);

  /// Serf's attempt to reconnect: a random dead peer, by the chance of dead / alive peers. Else no peer.
  std::vector<NodeId> pick_dead(Node& me);

  /// The node got the state of a peer. If it believed that peer dead, the cluster merges: all nodes take back
  /// what they believed because of partitions that have healed.
  void met(Node& me, NodeId peer);

 private:
  /// How long after `begin` a node suspects a peer that has been silent since then, and declares it dead.
  struct Delays {
    Tick begin = kNever;
    Duration suspect = 0;
    Duration dead = 0;
  };
  const Delays& delays(Node& me, Tick begin);

  Duration probe_;
  double suspicion_;
  Duration to_dead_;
  Tick merged_ = kEver;
  std::vector<Delays> delays_;  // by node: the last result of `delays`
};

}  // namespace hearsay::protocol
