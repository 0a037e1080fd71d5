#pragma once

// Tells when the steps of a scenario act. A lasting fault acts while its window is open. A fault that takes a
// node down acts until the node is ready again. All other steps, and a death for good, take only a moment.
// kGoesOn stands for a node that has ended by itself.

#include <functional>
#include <map>
#include <set>

#include "programs/history/record.hpp"

namespace hearsay::history {

class Disturbances {
 public:
  using Which = std::function<bool(Fate step)>;

  void observe(const Record& record);

  bool has_any() const { return last_ != kEver; }
  bool has_open_window() const { return !open_.empty(); }

  /// Returns when the last step ended. That is kNever while one acts, and before the first one.
  Tick calm_since() const { return has_any() && open_.empty() && away_.empty() ? last_ : kNever; }

  /// Whether one of these steps acts now.
  bool is_acting(const Which& which) const;

  /// Returns when one of these steps last changed something, or kEver.
  Tick last_change(const Which& which) const;

 private:
  void take(const NodeChange& change);
  void note(Fate step, Tick at) { changed_[step] = last_ = at; }

  bool has_begun_ = false;
  std::set<Fate> open_;
  std::set<NodeId> away_;          // These nodes are leaving, starting, or down until their restart.
  std::set<NodeId> down_;          // These have no program.
  std::map<NodeId, Fate> causes_;  // This step has last changed each node.
  std::map<Fate, Tick> changed_;
  Tick last_ = kEver;
};

}  // namespace hearsay::history
