#pragma once

#include <cstddef>
#include <vector>

#include "base/message_batch.hpp"
#include "base/random.hpp"
#include "gossip/engine/peers.hpp"

namespace hearsay::batch {

/// Chooses the same nodes as engine::PeerSelector does, for many senders at once.
class BatchPeerSelector {
 public:
  BatchPeerSelector(std::uint64_t seed, NodeId nodes) : any_node_(nodes), peers_(seed, nodes) {}

  /// Addresses the messages of `senders` nodes. The messages of one sender go to distinct random nodes.
  void address(MessageBatch& batch, std::size_t senders);

 private:
  UniformBelow any_node_;
  engine::PeerSelector peers_;
  std::vector<std::uint32_t> clashes_;  // by message: not 0 if it needs another target
};

}  // namespace hearsay::batch
