#pragma once

// Messages in order, each batch from one node. Faults that remember messages need this order.

#include <algorithm>
#include <numeric>
#include <vector>

#include "tests/faults/traffic.hpp"

namespace hearsay::faults {

/// What one node sends at once.
struct Sent {
  Tick at = 0;
  NodeId from = 0;
  std::vector<NodeId> to = {1};
  Version version = 1;
  Round round = 1;
};

/// Lets a layer judge what nodes send, one node after the other.
class Stream {
 public:
  explicit Stream(FaultLayer& layer) : layer_(layer) {}

  const MessageBatch& send(const Sent& sent) {
    batch_.start(static_cast<VersionIndex>(sent.version - 1), sent.version, sent.round,
                 static_cast<std::uint32_t>(sent.to.size()), sent.from, 0, sent.at);
    std::ranges::copy(sent.to, batch_.to().begin());
    layer_.apply(batch_);
    layer_.holds().keep(batch_);
    return batch_;
  }

  /// What becomes of a single message.
  Message message(const Sent& sent) { return messages_in(send(sent)).front(); }

 private:
  FaultLayer& layer_;
  MessageBatch batch_;
};

/// Nodes 0..kNodes-1.
inline std::vector<NodeId> everyone() {
  std::vector<NodeId> all(kNodes);
  std::iota(all.begin(), all.end(), NodeId{0});
  return all;
}

/// One [[fault]] with these lines.
inline std::string a_fault(const std::string& kind, const std::string& lines,
                           const std::string& name = "it") {
  return "[[fault]]\nname = \"" + name + "\"\nkind = \"" + kind + "\"\n" + lines + "\n";
}

}  // namespace hearsay::faults
