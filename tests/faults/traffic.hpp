#pragma once

// Messages for faults to judge, and faults as a user would write them.

#include <string>
#include <string_view>
#include <vector>

#include "faults/fault_layer.hpp"
#include "tests/support/batches.hpp"
#include "tests/support/written.hpp"

namespace hearsay::faults {

constexpr NodeId kNodes = 20;

/// The [[fault]]s of `toml` in a cluster of kNodes nodes.
inline std::vector<scenario::Fault> faults_of(const std::string& toml) {
  return testing::written("cluster.nodes = " + std::to_string(kNodes) + "\n" + toml).faults;
}

/// A fault without parameters.
inline scenario::Fault bare(std::string_view name, std::string_view kind) {
  scenario::Fault fault;
  fault.name = name;
  fault.kind = kind;
  return fault;
}

inline FaultLayer layer_of(const std::string& toml, std::uint64_t seed = 1) {
  return FaultLayer(faults_of(toml), seed, kNodes);
}

/// A message, and what faults did to it.
struct Message {
  NodeId from;
  NodeId to;
  FaultId fate;
  std::uint32_t delay;
  MessageMarks marks = 0;
  std::uint32_t copy = 0;

  bool dropped() const { return fate != kNoFault; }
  friend bool operator==(const Message&, const Message&) = default;
};

/// Messages of every node and of the initiator at `at`: message k of node i goes to node i + k, modulo
/// kNodes.
inline MessageBatch traffic(Tick at = 0, const testing::Common& common = {.fanout = 3}) {
  std::vector<testing::Sender> senders;
  for (NodeId node = 0; node < kNodes; ++node) senders.push_back({.from = node, .at = at});
  senders.push_back({.from = kInitiator, .at = at});
  MessageBatch batch = testing::batch_of(senders, common);
  for (std::uint32_t i = 0; i < batch.size(); ++i)
    batch.to()[i] = (i % (kNodes + 1) + batch.index(i)) % kNodes;
  return batch;
}

inline std::vector<Message> messages_in(const MessageBatch& batch) {
  std::vector<Message> messages;
  for (std::size_t i = 0; i < batch.size(); ++i)
    messages.push_back({batch.from()[i], batch.to()[i], batch.dropped_by()[i], batch.delay()[i],
                        batch.marks(i), batch.copy()});
  return messages;
}

/// The messages of `batch` after the faults judged them, then the copies that faults made.
inline std::vector<Message> judged(FaultLayer& layer, MessageBatch batch) {
  layer.apply(batch);
  std::vector<Message> all = messages_in(batch);
  while (const MessageBatch* copies = layer.next_copies()) {
    const std::vector<Message> more = messages_in(*copies);
    all.insert(all.end(), more.begin(), more.end());
  }
  return all;
}

}  // namespace hearsay::faults
