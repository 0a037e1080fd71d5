#pragma once

// Watches whom servers believe alive.

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "programs/history/history.hpp"
#include "programs/servers/watcher.hpp"

namespace hearsay::programs {

class Members {
 public:
  /// `first` is the request of the first node that has one. All arguments must outlive this object.
  Members(const scenario::Ask& first, const Cluster& cluster, Requests& requests, history::History& history);

  Watcher& watcher() { return watcher_; }
  const Watcher& watcher() const { return watcher_; }

  /// A node that was known by an address which the started node no longer has is not known any more.
  void started(NodeId node);
  void went_down(NodeId node);

  /// The nodes whose last answer failed.
  std::vector<NodeId> mute() const;

  /// Before time 0: whether all nodes see each other, or partial views connect them.
  bool has_formed() const;

  /// The end of an error which says why the nodes do not all see each other.
  std::string why_apart() const;

 private:
  /// Whether a node is among its own members.
  struct Self {
    std::optional<bool> is_listed;  // nothing: it has not told since it started
    bool is_usual = false;          // it has listed itself beside another node
  };

  bool is_in(NodeId node) const { return cluster_.has_joined(node) && history_.duties(node).is_member; }
  std::vector<bool> apart() const;
  void see(const Matches& matches);
  void see_itself(const Matches& matches, bool is_named);

  const scenario::Ask& first_;
  const Cluster& cluster_;
  history::History& history_;
  Watcher watcher_;
  std::set<std::pair<NodeId, NodeId>> told_;                // who has told of whom, since it started
  std::map<std::pair<NodeId, NodeId>, std::string> names_;  // by which one node last named another
  std::map<NodeId, Self> selves_;
  bool has_found_ = false;  // any node
};

}  // namespace hearsay::programs
