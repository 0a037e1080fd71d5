#pragma once

// Asks servers for `agree`. Only the end counts, so it begins when the faults are over, or an excuse may end.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/servers/watcher.hpp"
#include "history/history.hpp"

namespace hearsay::harness {

class Statements {
 public:
  /// All arguments must outlive this object.
  Statements(const Cluster& cluster, Requests& requests, history::History& history);

  Watcher& watcher() { return watcher_; }

  void went_down(NodeId node);

  /// The nodes that are up, and have not answered, or whose last answer failed.
  std::vector<NodeId> unresponsive_nodes() const;

  /// The error if nodes have answered, but nothing fit the pattern. Otherwise nothing.
  std::optional<std::string> why_nothing() const;

 private:
  void hurry_while_apart(Tick now);

  const history::History& history_;
  Watcher watcher_;
  std::map<NodeId, std::set<std::string>> responses_;  // the last one of each node that is up
  Tick apart_since_ = kNever;
  bool has_found_ = false;
};

}  // namespace hearsay::harness
