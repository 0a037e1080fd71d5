#pragma once

// Batches of messages for tests.

#include <vector>

#include "base/message_batch.hpp"

namespace hearsay::testing {

/// Who sends, in which life and when.
struct Sender {
  NodeId from = 0;
  Incarnation life = 0;
  Tick at = 0;
};

/// What all messages of a batch have in common, and how many each sender sends.
struct Common {
  std::uint32_t fanout = 1;
  Version version = 1;
  Round round = 1;
  ContentId what = 0;
};

/// First the first message of each sender, then the second of each, and so on.
inline MessageBatch batch_of(const std::vector<Sender>& senders, const Common& common) {
  std::vector<NodeId> from;
  std::vector<Incarnation> life;
  std::vector<Tick> at;
  for (const Sender& sender : senders) {
    from.push_back(sender.from);
    life.push_back(sender.life);
    at.push_back(sender.at);
  }
  MessageBatch batch;
  batch.start(common.what, common.version, common.round, common.fanout, from, life, at);
  return batch;
}

}  // namespace hearsay::testing
