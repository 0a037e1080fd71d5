#pragma once

// A summary of the messages of one run, by which `check` decides whether two builds behave alike. It ignores
// payloads and small shifts in time, since any change to a program causes those.

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "base/digest.hpp"
#include "base/ids.hpp"
#include "base/message_batch.hpp"
#include "base/time.hpp"

namespace hearsay::metrics {

struct MessageOutline {
  using Message = std::pair<Tick, std::int64_t>;  ///< When a message was sent, and its size in bytes.

  Digest shape;                   ///< Covers the fate of each message, and its position on its link.
  std::vector<Message> messages;  ///< By link, and then by position.

  /// Whether both have the same messages. Their times may differ by 2 ms. Their sizes may differ by 8 bytes,
  /// since the size of a compressed payload depends on its content.
  bool matches(const MessageOutline& other) const;
};

class OutlineRecorder {
 public:
  void add(NodeId from, NodeId to, std::size_t bytes, FaultId dropped_by, Tick at);
  MessageOutline outline() const;

 private:
  Digest shape_;
  std::map<std::pair<NodeId, NodeId>, std::vector<MessageOutline::Message>> by_link_;
};

}  // namespace hearsay::metrics
