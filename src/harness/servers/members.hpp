#pragma once

// Watches whom servers believe alive.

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
  /// `server` has the requests of all nodes. All arguments must outlive this object.
  Members(const scenario::Server& server, const Cluster& cluster, Requests& requests,
          history::History& history);

  Watcher& watcher() { return watcher_; }
  const Watcher& watcher() const { return watcher_; }

  /// A node that was known by an address which the started node no longer has is not known any more.
  void started(NodeId node);
  void went_down(NodeId node);

  /// The node has told its identity. What others have said about that, and about its earlier ones, counts
  /// now.
  void identified(NodeId node);

  /// The nodes whose last answer failed.
  std::vector<NodeId> unresponsive_nodes() const;

  /// Before time 0: whether all nodes see each other, or partial views connect them.
  bool has_formed() const;

  /// The end of an error which says why the nodes do not all see each other.
  std::string why_apart() const;

  /// Returns the names that nodes have listed for the first time, and that no node was known to have.
  std::vector<std::string> take_unknown_names() { return std::exchange(new_unknown_names_, {}); }

 private:
  /// Whether a node is among its own members.
  struct Self {
    std::optional<bool> is_listed;  // nothing: it has not told since it started
    bool is_usual = false;          // it has listed itself beside another node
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
  std::set<std::pair<NodeId, NodeId>> last_action_at_;      // who has told of whom, since it started
  std::map<std::pair<NodeId, NodeId>, std::string> names_;  // by which one node last named another
  std::map<NodeId, Self> selves_;
  std::map<std::pair<NodeId, NodeId>, std::vector<std::string>>
      incarnations_;  // One node has seen these lives of another.
  std::map<NodeId, std::size_t> starts_;
  std::map<std::pair<NodeId, std::string>, std::size_t>
      starts_before_;  // A node had started so often when this incarnation first showed.

  // These are kept only if nodes have identities.
  std::map<NodeId, std::set<std::string>> listed_;  // Each node believes these texts alive.
  std::map<NodeId, std::set<std::string>> ghosts_;  // These among them are earlier identities.
  bool has_found_ = false;                          // any node
};

}  // namespace hearsay::harness
