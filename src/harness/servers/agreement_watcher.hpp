#pragma once

// Polls servers with the description's request `agree`, whose response must eventually be the same on all
// nodes. Only the final state matters, so polling starts when the faults are over, or when a tolerance would
// expire if the cluster were found correct.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/servers/watcher.hpp"
#include "history/history.hpp"

namespace hearsay::harness {

class AgreementWatcher {
 public:
  /// All arguments must outlive this object.
  AgreementWatcher(const Cluster& cluster, Requests& requests, history::History& history);

  Watcher& watcher() { return watcher_; }

  void went_down(NodeId node);

  /// Returns the nodes that are up, but have not responded yet, or whose last request failed.
  std::vector<NodeId> unresponsive_nodes() const;

  /// Returns an error if nodes were polled, but the pattern of `agree` never matched a response. Otherwise
  /// returns nothing.
  std::optional<std::string> why_nothing() const;

 private:
  void poll_while_disagreeing(Tick now);

  const history::History& history_;
  Watcher watcher_;
  std::map<NodeId, std::set<std::string>> responses_;  // The last response of each node that is up.
  Tick apart_since_ = kNever;
  bool has_found_ = false;
};

}  // namespace hearsay::harness
