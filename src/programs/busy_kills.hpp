#pragma once

// Kills that wait for a node to write. Computing takes no virtual time, so a kill at a given instant always
// finds a node at rest. A real kill may fall between an answer and the write to disk that should have come
// first.

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

#include "base/random.hpp"
#include "programs/cluster.hpp"
#include "programs/transport.hpp"

namespace hearsay::programs {

class BusyKills {
 public:
  /// A node that writes nothing for so long is killed at rest.
  static constexpr Duration kMostWait = 100 * kMillisecond;

  struct Kill {
    bool wipe;
    Fate by;
    Tick until = 0;
  };

  /// Both must outlive it.
  BusyKills(std::uint64_t seed, Cluster& cluster, const Transport& transport)
      : key_(seed, "busy kills"), cluster_(cluster), transport_(transport) {}

  /// Lets the node stop after one of its next writes: after every second answer to a client, and after every
  /// eighth other write. Returns false if a kill waits for the node already.
  bool add(NodeId node, Kill kill) {
    kill.until = cluster_.run_time() + kMostWait;
    if (!waiting_.try_emplace(node, kill).second) return false;
    cluster_.program(node).stop_after([this, node](std::string_view bytes) {
      const bool answers = transport_.is_answer(node, bytes);
      return bytes.ends_with('\n') && key_.block(node, ++writes_, 0, 0)[0] % (answers ? 2 : 8) == 0;
    });
    return true;
  }

  /// When a kill next stops waiting; kNever: no kill waits.
  Tick next() const {
    Tick next = kNever;
    for (const auto& [node, kill] : waiting_) next = std::min(next, kill.until);
    return next;
  }

  /// A node that must be killed now.
  std::optional<NodeId> due() const {
    for (const auto& [node, kill] : waiting_)
      if (kill.until <= cluster_.run_time() || cluster_.program(node).has_stopped()) return node;
    return {};
  }

  /// Removes the kill that waits for the node. Nothing: there is none.
  std::optional<Kill> take(NodeId node) {
    const auto kill = waiting_.extract(node);
    return kill ? std::optional(kill.mapped()) : std::nullopt;
  }

 private:
  Key key_;
  Cluster& cluster_;
  const Transport& transport_;
  std::map<NodeId, Kill> waiting_;
  std::uint32_t writes_ = 0;
};

}  // namespace hearsay::programs
