#pragma once

// Detects when servers become ready, and runs their `setup` request. If the description has the request
// `identity`, which reads a name that the server generates for itself, a server is ready only once it has
// reported that name.

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/servers/identifier.hpp"
#include "harness/servers/near_lines.hpp"
#include "harness/servers/requests.hpp"
#include "history/history.hpp"

namespace hearsay::harness {

class Startup {
 public:
  /// `ready` is called when a node has become ready, and returns true if the node needs no `setup`. All
  /// arguments must outlive this object.
  Startup(const scenario::ProgramConfig& programs, Cluster& cluster, Requests& requests,
          history::History& history, std::function<bool(NodeId)> ready);

  /// Call this when the node's server is about to start.
  void started(NodeId node) {
    nodes_[node] = {.is_starting = true, .due = cluster_.now()};
    identifier_.started(node);
  }
  void went_down(const history::NodeChange& end) {
    nodes_[end.node] = {};
    if (end.is_supervised_exit()) exits_[end.node] = end.exit.value().words;
  }

  /// Call this when the node has reported its identity.
  void identified(NodeId node) { nodes_[node].has_news = true; }

  IdentityReader& identifier() { return identifier_; }
  const IdentityReader& identifier() const { return identifier_; }

  /// Scans a line of the node's log for its identity, and for the pattern of `ready`.
  void on_output(NodeId node, std::string_view line);

  /// The cluster time at which `act` must next be called. It must also be called whenever a server has run.
  Tick next() const;

  /// Polls the starting nodes for readiness. The first time that all are ready, it runs `setup`; if that
  /// fails, a later `Requests::work` throws `CannotRun`. A restarted node gets `setup` again, unless `setup`
  /// is only for the first node. A repeated `setup` is allowed to fail.
  void act();

  bool is_ready(NodeId node) const { return nodes_[node].is_ready; }
  bool is_starting(NodeId node) const { return nodes_[node].is_starting; }
  Tick all_ready_at() const { return all_ready_at_; }
  bool is_set_up() const { return has_set_up_ && pending_setups_.empty(); }

  /// Whether the cluster is still waiting for this node to become ready. It does not wait for a one-off job
  /// that has finished.
  bool is_awaited(NodeId node) const;

  /// Returns a clause for an error message that says why a starting node is not ready.
  std::string why_not_ready(NodeId node) const;

  /// Returns log lines to append to the message of `why_not_ready`: those that come closest to matching the
  /// `ready` pattern, or else the tail of the node's log.
  std::string lines_of(NodeId node) const;

 private:
  struct Node {
    bool is_starting = false;
    bool is_ready = false;
    bool has_reported_ready = false;  // Whether `ready` has succeeded or matched.
    bool has_news = false;            // Whether a readiness or identity report is waiting for `act`.
    Tick due = kNever;                // When to next send `ready`.
    std::string failure = {};
    scenario::LineWindow window = {};
  };

  /// Returns the node's readiness request, if any. Before time 0, a container without `ready` uses its
  /// healthcheck.
  const std::optional<scenario::RequestSpec>& ready_of(NodeId node) const {
    return cluster_.server(node).ready || history_.has_begun() ? cluster_.server(node).ready
                                                               : healthchecks_[node];
  }
  bool has_ready_request(NodeId node) const { return ready_of(node) && !log_patterns_[node]; }
  bool listens(NodeId node) const;
  bool is_serving(NodeId node) const {
    return !is_job(cluster_.server(node)) &&
           (ready_of(node) ? nodes_[node].has_reported_ready : listens(node));
  }
  void identify(NodeId node);
  void ask(const scenario::RequestSpec& ready, NodeId node);
  void set_up(NodeId node, bool must_succeed);

  Cluster& cluster_;
  const scenario::ProgramConfig& programs_;
  Requests& requests_;
  const history::History& history_;
  std::function<bool(NodeId)> ready_;
  IdentityReader identifier_;
  // Per node, the pattern of `ready` if that watches the log.
  std::vector<std::optional<scenario::Pattern>> log_patterns_;
  std::vector<std::optional<scenario::RequestSpec>> healthchecks_;
  NearLines lines_;
  std::vector<Node> nodes_;
  std::map<NodeId, std::string> exits_;  // How each node last exited under a restart policy.
  bool has_set_up_ = false;
  Tick all_ready_at_ = 0;
  std::set<NodeId> pending_setups_;  // Nodes whose initial `setup` has yet to succeed.
};

}  // namespace hearsay::harness
