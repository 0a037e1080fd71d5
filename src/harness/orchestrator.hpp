#pragma once

// Says when servers start without a fault: in the order that "after" gives, and again by their restart
// policy. A node also waits for each identity that it needs to start. All times are those of the machines.

#include <algorithm>
#include <map>
#include <optional>
#include <string>

#include "harness/cluster.hpp"
#include "history/history.hpp"

namespace hearsay::harness {

class Orchestrator {
 public:
  /// All must outlive it.
  Orchestrator(const scenario::ProgramConfig& programs, const Cluster& cluster,
               const history::History& history)
      : programs_(programs), cluster_(cluster), history_(history) {}

  /// Returns false if the node waits for no group and no identity. Else it starts `delay` after they are
  /// there. Throws CannotRun if it needs its own identity.
  bool delays_start(NodeId node, Duration delay);

  /// Returns false if the node can start now. Else it starts once the identities that it needs are known.
  bool puts_off(NodeId node);

  /// Whether a policy covers this end of a program, so that it is no crash.
  bool supervises(NodeId node, const ProcessExit& exit) const;

  /// The program has had such an end. Returns whether it starts again.
  bool plan_restart(NodeId node, const ProcessExit& exit);

  /// Hearsay has put off the first start of some node until this time.
  void note_staggered_start(Tick at) { staggered_until_ = std::max(staggered_until_, at); }

  /// A fault has taken the node down. As after `docker start`, the limit of its policy counts anew.
  void forget_exits(NodeId node) { backoffs_[node].count = 0; }

  bool has_restarts() const { return !restarts_.empty(); }
  bool will_restart(NodeId node) const { return restarts_.contains(node); }
  /// Returns whether it would have.
  bool cancel_restart(NodeId node) { return restarts_.erase(node) > 0; }

  /// When a restart is next due; kNever: none is.
  Tick next() const;

  struct Start {
    NodeId node;
    Duration delay;
    bool is_restart;
  };

  /// A start that is due now.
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
