#pragma once

// Tracks the membership view of each server through the request `members`, and records each view change in
// the history.

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/servers/watcher.hpp"
#include "history/history.hpp"

namespace hearsay::harness {

class Members {
 public:
  /// `server` is the description in [nodes], without the overrides of groups. All arguments must outlive this
  /// object.
  Members(const scenario::Server& server, const Cluster& cluster, Requests& requests,
          history::History& history);

  Watcher& watcher() { return watcher_; }
  const Watcher& watcher() const { return watcher_; }

  /// Call this when a node starts. If it has a new address, peers that listed it by the old one no longer see
  /// it alive.
  void started(NodeId node);
  void went_down(NodeId node);

  /// Call this when a node has reported its identity, the name that it generated for itself. Peers may have
  /// listed that name before its owner was known, and their views now show the node alive. Views that have
  /// one of its earlier identities become outdated.
  void identified(NodeId node);

  /// Returns the nodes whose last `members` request failed.
  std::vector<NodeId> unresponsive_nodes() const;

  /// Whether the cluster has formed: all nodes see each other alive or, with partial views, the views connect
  /// them.
  bool has_formed() const;

  /// Returns a clause for an error message that says why `has_formed` is false.
  std::string why_apart() const;

  /// Returns the member names that are not the known identity of any node, and that are new since the last
  /// call.
  std::vector<std::string> take_unknown_names() { return std::exchange(new_unknown_names_, {}); }

 private:
  /// Whether a node lists itself as a member.
  struct Self {
    std::optional<bool> is_listed;  // Unset until the node has reported it since its last start.
    bool is_usual = false;          // Whether the node has ever listed itself together with a peer.
  };

  bool is_in(NodeId node) const {
    return cluster_.has_joined(node) && history_.node_requirements(node).is_member;
  }
  std::vector<bool> apart() const;
  void see(const Matches& matches);
  bool is_about_an_earlier_incarnation(const Matches& matches, NodeId about);
  void note_incarnation(NodeId about, const std::string& incarnation);
  void note_outdated(NodeId node, NodeId about);
  void set_view(NodeId node, NodeId about, bool is_alive);
  void note_listed(const Matches& matches);
  void detect_ghosts(NodeId node);
  void see_itself(const Matches& matches, bool is_named);

  const scenario::RequestSpec& first_;
  const Cluster& cluster_;
  bool has_identities_;
  history::History& history_;
  std::set<std::string> unknown_names_;
  std::vector<std::string> new_unknown_names_;
  Watcher watcher_;
  // (observer, peer) pairs reported since the observer started.
  std::set<std::pair<NodeId, NodeId>> reported_pairs_;
  // By (observer, peer), the name under which the peer was last listed.
  std::map<std::pair<NodeId, NodeId>, std::string> names_;
  std::map<NodeId, Self> selves_;
  // By (observer, peer), the peer's incarnations that the observer has reported, oldest first.
  std::map<std::pair<NodeId, NodeId>, std::vector<std::string>> incarnations_;
  std::map<NodeId, std::size_t> starts_;
  // By (node, incarnation), the node's start count when this incarnation was first reported.
  std::map<std::pair<NodeId, std::string>, std::size_t> starts_before_;

  // The next two members are maintained only if nodes generate their own names (see `identified`).
  std::map<NodeId, std::set<std::string>> listed_;  // The names that each node lists as alive.
  // The names in `listed_` whose owner has since taken a new name.
  std::map<NodeId, std::set<std::string>> ghosts_;
  bool has_found_ = false;  // Whether any response has named a node.
};

}  // namespace hearsay::harness
