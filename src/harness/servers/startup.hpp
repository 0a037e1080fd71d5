#pragma once

// How servers get ready, and are set up. A server with an identity is ready only once it has told that.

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
  /// `ready` is called when a node has got ready. It returns true if the node needs no `setup`. All arguments
  /// must outlive this object.
  Startup(const scenario::ProgramConfig& programs, Cluster& cluster, Requests& requests,
          history::History& history, std::function<bool(NodeId)> ready);

  /// The server of a node is about to start, or went down.
  void started(NodeId node) {
    nodes_[node] = {.is_starting = true, .due = cluster_.now()};
    identifier_.started(node);
  }
  void went_down(const history::NodeChange& end) {
    nodes_[end.node] = {};
    if (end.is_supervised_exit()) exits_[end.node] = end.exit.value().words;
  }

  /// The node has told its identity.
  void identified(NodeId node) { nodes_[node].has_news = true; }

  IdentityReader& identifier() { return identifier_; }
  const IdentityReader& identifier() const { return identifier_; }

  /// A line of the node's log.
  void on_output(NodeId node, std::string_view line);

  /// When `act` next has something to do, besides after each work of a server.
  Tick next() const;

  /// Looks who is ready. When all first are, it runs `setup`; if that fails, a later `Requests::work` throws
  /// CannotRun. A node that restarts gets its `setup` again, unless only the first node has one. That may
  /// fail.
  void act();

  bool is_ready(NodeId node) const { return nodes_[node].is_ready; }
  bool is_starting(NodeId node) const { return nodes_[node].is_starting; }
  Tick all_ready_at() const { return all_ready_at_; }
  bool is_set_up() const { return has_set_up_ && owing_.empty(); }

  /// Whether the cluster cannot form before the node is ready. A job that has finished need not be.
  bool is_awaited(NodeId node) const;

  /// The end of a sentence which says why a node that is starting is not ready.
  std::string why_not_ready(NodeId node) const;

  /// The end of an error with the lines that came close to the pattern of `ready`, or else with the node's
  /// log.
  std::string lines_of(NodeId node) const;

 private:
  struct Node {
    bool is_starting = false;
    bool is_ready = false;
    bool has_reported_ready = false;  // that it is ready
    bool has_news = false;            // `act` has not seen that yet, or its identity.
    Tick due = kNever;                // when it is asked next
    std::string failure = {};
    scenario::LineWindow window = {};
  };

  /// Before the run begins, a container without "ready" must pass its healthcheck.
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
  std::vector<std::optional<scenario::Pattern>> log_patterns_;  // by node
  std::vector<std::optional<scenario::RequestSpec>> healthchecks_;
  NearLines lines_;
  std::vector<Node> nodes_;
  std::map<NodeId, std::string> exits_;  // how each last ended under a restart policy
  bool has_set_up_ = false;
  Tick all_ready_at_ = 0;
  std::set<NodeId> owing_;  // whose setup must still succeed
};

}  // namespace hearsay::harness
