#pragma once

// Tells when the steps of a scenario act. A lasting fault acts while its window is open. A fault that takes a
// node down acts until the node is ready again. All other steps, and a death for good, take only a moment.
// kNoFault stands for a node that has ended by itself.

#include <functional>
#include <map>
#include <set>

#include "history/history_event.hpp"

namespace hearsay::history {

class Disturbances {
 public:
  using Which = std::function<bool(FaultId step)>;

  void observe(const HistoryEvent& record);

  bool has_any() const { return !changed_.empty(); }
  bool has_open_window() const { return !open_.empty(); }

  /// Returns when the last step ended. That is kNever while one acts, and before the first one. A steady
  /// fault is part of the network, and does not count.
  Tick fault_free_since() const;

  /// Whether no fault has acted since then, not even a steady one, and no node is down.
  bool is_sound_since(Tick at) const { return fault_free_since() < at && steady_.empty() && down_.empty(); }

  /// Says why `fault_free_since` is kNever in the end.
  const char* why_never_fault_free() const {
    return steady_.empty() ? "no fault has ended"
                           : R"(no fault has ended; one without "for" or "until" is part of the network)";
  }

  /// Whether one of these steps acts now, or has left a node down.
  bool is_acting(const Which& which) const;

  /// Returns when one of these steps last changed something, or kEver.
  Tick last_change(const Which& which) const;

 private:
  void take(const NodeChange& change);
  void note(FaultId step, Tick at);

  bool has_begun_ = false;
  std::set<FaultId> open_;
  std::set<FaultId> steady_;
  std::set<NodeId> away_;             // These nodes are leaving, starting, or down until their restart.
  std::set<NodeId> down_;             // These have no program.
  std::map<NodeId, FaultId> causes_;  // This step has last changed each node.
  std::map<FaultId, Tick> changed_;
  Tick last_ = kEver;
};

}  // namespace hearsay::history
