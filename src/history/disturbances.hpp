#pragma once

// Tracks when the steps of a scenario (faults and operator actions) are active.
//
// A lasting fault, such as a partition, is active while its window is open. A fault that takes a node down is
// active until the node is ready again. All other steps, including a permanent kill, take only an instant.
// The id `kNoFault` stands for a node that went down without a fault, as in a crash.

#include <functional>
#include <map>
#include <set>

#include "history/history_event.hpp"

namespace hearsay::history {

class Disturbances {
 public:
  /// A predicate that selects steps.
  using Which = std::function<bool(FaultId step)>;

  void observe(const HistoryEvent& record);

  /// Whether any step has acted so far.
  bool has_any() const { return !changed_.empty(); }
  bool has_open_window() const { return !open_.empty(); }

  /// Returns when the last step ended, or `kNever` while a step is active and before the first step. Steady
  /// faults (mild faults without an end, such as 5% of loss) count as part of the network, and are ignored.
  Tick fault_free_since() const;

  /// Whether the last step ended before `at`, the run has had no steady fault, and no node is down.
  bool is_undisturbed_since(Tick at) const {
    return fault_free_since() < at && steady_.empty() && down_.empty();
  }

  /// Returns the reason to show the user if `fault_free_since` is still `kNever` at the end of the run.
  const char* why_never_fault_free() const {
    return steady_.empty() ? "no fault has ended"
                           : R"(no fault has ended; one without "for" or "until" is part of the network)";
  }

  /// Whether a step that `which` selects is active now, or has left a node down.
  bool is_acting(const Which& which) const;

  /// Returns when a step that `which` selects last changed something, or `kBeforeAllTime` if none has.
  Tick last_change(const Which& which) const;

 private:
  void take(const NodeChange& change);
  void note(FaultId step, Tick at);

  bool has_begun_ = false;
  std::set<FaultId> open_;
  std::set<FaultId> steady_;
  std::set<NodeId> away_;             // Nodes that are leaving, starting, or down and awaiting a restart.
  std::set<NodeId> down_;             // Nodes that have no running process.
  std::map<NodeId, FaultId> causes_;  // By node: the step that changed it last.
  std::map<FaultId, Tick> changed_;
  Tick last_ = kBeforeAllTime;
};

}  // namespace hearsay::history
