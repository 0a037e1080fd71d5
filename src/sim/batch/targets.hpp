#pragma once

#include <cstddef>
#include <vector>

#include "base/message_batch.hpp"
#include "base/random.hpp"
#include "gossip/engine/peers.hpp"

namespace hearsay::batch {

/// Chooses the same receivers as `engine::PeerSelector`, but for many senders in one batch.
class BatchPeerSelector {
 public:
  BatchPeerSelector(std::uint64_t seed, NodeId nodes) : any_node_(nodes), peers_(seed, nodes) {}

  /// Sets the receivers of a batch with `senders` senders. The messages of one sender go to distinct random
  /// nodes.
  void address(MessageBatch& batch, std::size_t senders);

 private:
  UniformBelow any_node_;
  engine::PeerSelector peers_;
  std::vector<std::uint32_t> clashes_;  // By message: not 0 if its receiver must be drawn again.
};

}  // namespace hearsay::batch
