#pragma once

// Decides when servers start, other than by a fault, as a container orchestrator would. A node waits for the
// groups of nodes that its key `after` lists, and for its container's dependencies. It also waits for any
// identity that its configuration refers to: a name, such as a public key, that another node generates when
// it starts. After an exit, the node's restart policy applies. All times are cluster times (`Cluster::now`).

#include <algorithm>
#include <map>
#include <optional>
#include <string>

#include "harness/cluster.hpp"
#include "history/history.hpp"

namespace hearsay::harness {

class Orchestrator {
 public:
  /// All arguments must outlive this object.
  Orchestrator(const scenario::ProgramConfig& programs, const Cluster& cluster,
               const history::History& history)
      : programs_(programs), cluster_(cluster), history_(history) {}

  /// Holds back the node's first start if it depends on other nodes, and returns whether it did. `take`
  /// releases the start, with `delay`, once the dependencies are met. Throws `CannotRun` if the node needs
  /// its own identity to start.
  bool defers_first_start(NodeId node, Duration delay);

  /// Holds back a start while an identity that the node needs is unknown, and returns whether it did. `take`
  /// releases the start once all are known.
  bool defers_start(NodeId node);

  /// Whether this exit is expected, and so is not a crash: the restart policy covers it, or the node is a
  /// one-off job that has finished.
  bool supervises(NodeId node, const ProcessExit& exit) const;

  /// After an exit that `supervises` accepts, schedules a restart if the policy calls for one. Returns
  /// whether it did.
  bool plan_restart(NodeId node, const ProcessExit& exit);

  /// Records that some node starts only at `at`, because Hearsay staggers the starts. A node with a limited
  /// number of restarts is not restarted before then, since it may have exited only because that peer was
  /// absent.
  void note_staggered_start(Tick at) { staggered_until_ = std::max(staggered_until_, at); }

  /// Resets the node's restart count, as `docker start` does. Call this when a fault takes the node down.
  void forget_exits(NodeId node) { backoffs_[node].count = 0; }

  /// `defer_restart` plans a restart for an unknown time, and `release_restart` makes such a restart due now.
  void defer_restart(NodeId node) { restarts_[node] = {kNever, false}; }
  void release_restart(NodeId node) {
    if (const auto planned = restarts_.find(node); planned != restarts_.end() && planned->second.at == kNever)
      planned->second.at = cluster_.now();
  }

  bool has_restarts() const { return !restarts_.empty(); }
  bool will_restart(NodeId node) const { return restarts_.contains(node); }
  /// Cancels the node's pending restart, and returns whether there was one.
  bool cancel_restart(NodeId node) { return restarts_.erase(node) > 0; }

  /// When the next restart is due, or kNever.
  Tick next() const;

  struct Start {
    NodeId node;
    Duration delay;
    bool is_restart;
  };

  /// Removes and returns a start that is due now, if there is one.
  std::optional<Start> take();

 private:
  bool may_start(NodeId node) const;
  std::map<std::string, scenario::Dependency> dependencies_of(NodeId node) const;
  bool has_reached(NodeId node, scenario::Dependency dependency) const;

  const scenario::ProgramConfig& programs_;
  const Cluster& cluster_;
  const history::History& history_;
  std::map<NodeId, Duration> held_;
  struct Restart {
    Tick at;
    bool is_by_policy;
  };
  std::map<NodeId, Restart> restarts_;
  struct Backoff {
    Duration pause = 0;
    Tick started = 0;
    std::uint32_t count = 0;
  };
  std::map<NodeId, Backoff> backoffs_;
  Tick staggered_until_ = 0;
};

}  // namespace hearsay::harness
