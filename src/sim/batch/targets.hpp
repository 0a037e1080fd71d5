#pragma once

#include <cstddef>
#include <vector>

#include "base/batch.hpp"
#include "base/random.hpp"
#include "gossip/engine/peers.hpp"

namespace hearsay::batch {

/// Chooses the same nodes as engine::Peers does, for many senders at once.
class Targets {
 public:
  Targets(std::uint64_t seed, NodeId nodes) : any_node_(nodes), peers_(seed, nodes) {}

  /// Addresses the messages of `senders` nodes. The messages of one sender go to distinct random nodes.
  void address(Batch& batch, std::size_t senders);

 private:
  UniformBelow any_node_;
  engine::Peers peers_;
  std::vector<std::uint32_t> clashes_;  // by message: not 0 if it needs another target
};

}  // namespace hearsay::batch
