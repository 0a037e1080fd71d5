#pragma once

#include <cstdint>
#include <functional>
#include <queue>
#include <string_view>
#include <tuple>
#include <vector>

#include "faults/node_control.hpp"

namespace hearsay::faults {

/// The parameter that says how long nodes stay down.
inline constexpr std::string_view kRestart = "restart_after";

inline constexpr std::string_view kMeaningOfState =
    "what a restarted node still holds. wipe: nothing; keep: all it held. For programs, the default is "
    "always "
    "keep";

/// Which nodes a fault took down, and when it brings each up again.
class Restarts {
 public:
  /// Records that the fault has just taken `node` down, and restarts it at `at`. With `kNever`, the node only
  /// restarts if the fault is removed.
  void add(Tick at, NodeId node, const NodeControl& control) { due_.emplace(at, node, control.downs(node)); }

  /// How many nodes are down.
  std::size_t count() const { return due_.size(); }

  /// When the next restart is due, or `kNever`.
  Tick next() const { return due_.empty() ? kNever : std::get<Tick>(due_.top()); }

  /// Restarts the nodes that are due at `now` or before. A node stays down if a user or another fault has
  /// restarted it and taken it down again in the meantime.
  void heal(Tick now, NodeControl& control) {
    for (; next() <= now && !due_.empty(); due_.pop()) {
      const auto [at, node, downs] = due_.top();
      if (control.downs(node) == downs) control.restart(node);
    }
  }

 private:
  // The time of a restart, the node, and its `NodeControl::downs` when the fault took it down.
  using Restart = std::tuple<Tick, NodeId, std::uint32_t>;
  std::priority_queue<Restart, std::vector<Restart>, std::greater<>> due_;
};

}  // namespace hearsay::faults
