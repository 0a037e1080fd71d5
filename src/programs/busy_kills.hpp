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
#include "programs/processes.hpp"
#include "workload/maelstrom.hpp"

namespace hearsay::programs {

class BusyKills {
 public:
  /// A node that writes nothing for so long is killed at rest.
  static constexpr Duration kMostWait = 100 * kMillisecond;

  /// `processes` must outlive it.
  BusyKills(std::uint64_t seed, Processes& processes) : key_(seed, "busy kills"), processes_(processes) {}

  /// Lets the node stop after one of its next writes: after every second answer to a client, and after every
  /// eighth other write. Returns false if a kill waits for the node already.
  bool add(NodeId node, bool wipe) {
    if (!waiting_.try_emplace(node, Kill{wipe, processes_.now() + kMostWait}).second) return false;
    processes_.host(node).stop_after([this, node](std::string_view bytes) {
      const bool answers =
          workload::open_envelope(bytes, node, processes_.count()).to == workload::Envelope::To::client;
      return bytes.ends_with('\n') && key_.block(node, ++writes_, 0, 0)[0] % (answers ? 2 : 8) == 0;
    });
    return true;
  }

  /// How long until a kill stops waiting; nothing: no kill waits.
  std::optional<Duration> next() const {
    if (waiting_.empty()) return {};
    const auto until = [](const auto& each) { return each.second.until; };
    return until(*std::ranges::min_element(waiting_, {}, until)) - processes_.now();
  }

  /// A node that must be killed now.
  std::optional<NodeId> due() const {
    for (const auto& [node, kill] : waiting_)
      if (kill.until <= processes_.now() || processes_.host(node).has_stopped()) return node;
    return {};
  }

  /// Removes the kill that waits for the node. Returns whether it wipes; nothing: there is none.
  std::optional<bool> take(NodeId node) {
    const auto kill = waiting_.extract(node);
    return kill ? std::optional(kill.mapped().wipe) : std::nullopt;
  }

 private:
  struct Kill {
    bool wipe;
    Tick until;
  };

  Key key_;
  Processes& processes_;
  std::map<NodeId, Kill> waiting_;
  std::uint32_t writes_ = 0;
};

}  // namespace hearsay::programs
