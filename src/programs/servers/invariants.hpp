#pragma once

// Asks servers whether an invariant holds. One without `always` is asked only when the faults are over, or an
// excuse may end.

#include <string>
#include <vector>

#include "programs/history/history.hpp"
#include "programs/servers/watcher.hpp"

namespace hearsay::programs {

class Invariant {
 public:
  /// All arguments must outlive this object.
  Invariant(const std::string& name, const Cluster& cluster, Requests& requests, history::History& history);

  Watcher& watcher() { return watcher_; }

  /// The node is paused now, or goes on.
  void note_pause(NodeId node) { paused_[node] = cluster_.now(); }

 private:
  bool can_answer(NodeId node) const;
  bool wants(NodeId node) const;
  void take(NodeId node, Tick asked, const Requests::Answer& answer);

  const std::string& name_;
  std::string key_;
  const Cluster& cluster_;
  history::History& history_;
  std::vector<Tick> paused_;  // when a pause of each node last began or ended
  Watcher watcher_;
};

}  // namespace hearsay::programs
