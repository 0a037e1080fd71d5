#pragma once

#include <cstddef>
#include <cstdint>

#include "base/bits.hpp"
#include "base/message_batch.hpp"
#include "base/random.hpp"

namespace hearsay::engine {

/// Chooses the nodes to which messages go.
class PeerSelector {
 public:
  PeerSelector(std::uint64_t seed, NodeId nodes) : key_(seed, "targets"), any_node_(nodes), chosen_(nodes) {}

  /// Sets the receivers of a batch with one sender to distinct random nodes, which may include the sender. A
  /// greater fanout keeps the receivers of a smaller one, and adds more.
  void address(MessageBatch& batch) {
    batch.draw(key_);
    choose(batch, 0, 1);
  }

  /// Like `address`, for the sender with index `sender` in a batch with `senders` senders. Call
  /// `batch.draw(key())` first.
  void choose(MessageBatch& batch, std::size_t sender, std::size_t senders) {
    const auto targets = batch.to();
    for (std::size_t i = sender; i < targets.size(); i += senders) {
      NodeId to = any_node_(batch.drawn()[i]);
      for (std::uint64_t attempt = 1; to == kDrawAgain || chosen_.test(to); ++attempt)
        to = any_node_(draw_again(batch, i, attempt));
      chosen_.set(to);
      targets[i] = to;
    }
    for (std::size_t i = sender; i < targets.size(); i += senders) chosen_.clear(targets[i]);
  }

  const RandomKey& key() const { return key_; }

 private:
  std::uint32_t draw_again(const MessageBatch& batch, std::size_t i, std::uint64_t attempt) const {
    const RandomKey key = batch.key_for_batch(key_).with(attempt);
    const std::uint32_t index = batch.index(i);
    return key.block(batch.from()[i], batch.incarnation()[i], batch.round(), index / 4)[index % 4];
  }

  RandomKey key_;
  UniformBelow any_node_;
  BitSet chosen_;  // The receivers chosen so far for the current sender.
};

}  // namespace hearsay::engine
