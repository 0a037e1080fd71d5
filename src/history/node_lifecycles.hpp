#pragma once

// How each node came to be where it is: late, emptied, moved or removed. That decides which versions it must
// have. A plain `kill` changes nothing of that, even if it wipes the folder.

#include <functional>
#include <string>
#include <vector>

#include "history/arrivals.hpp"
#include "history/history_event.hpp"
#include "history/observed_versions.hpp"
#include "history/outages.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::history {

class NodeLifecycles {
 public:
  struct Lifecycle {
    bool has_joined = false;  ///< it has started at least once
    bool is_leaving = false;
    bool is_joining = false;      ///< its command to join has not succeeded yet
    bool needs_join = false;      ///< it last started late, with an empty folder, or after it was removed
    bool is_given_up = false;     ///< a stop or a loss of power keeps it down
    bool has_been_ready = false;  ///< in this incarnation, or in an earlier one
    bool has_finished = false;    ///< it has done its job: it exited with 0, and no policy starts it again
    bool has_gone_down = false;   ///< That has happened since the cluster formed.
    bool has_lost_its_place = false;  ///< It has been emptied, moved, removed or asked to leave.
    Tick started = 0;
    Tick emptied = -1;  ///< when it last lost its folder, by other means than a plain kill

    // Of a newcomer: a node that the others must take in anew.
    Tick entered = kNever;     ///< when it was ready, and its join was done; kNever: it is no newcomer
    std::string novelty = {};  ///< "joined at 5s"
    bool may_miss_earlier_writes = false;  ///< it need not have what was written before
    bool owes_past = false;                ///< It is durable, and has lost its disk since it became a member.
    Tick member_since = 0;                 ///< It last joined late, or after its removal, at this time.
    bool has_rejoined = false;  ///< Since it started, it has been in touch with a node that kept its place.
    bool may_stay_outside = false;  ///< it has been moved, emptied, or removed while it ran
    bool has_trace = false;         ///< a belief or a version has passed between it and another node
    bool has_given_in = false;      ///< it exited without a trace, while faults took its packets
  };

  using SeesAlive = std::function<bool(NodeId node, NodeId about)>;

  /// `observed`, `arrivals` and `outages` must outlive this object, and hear each record before it.
  NodeLifecycles(const scenario::Scenario& scenario, const ObservedVersions& observed,
                 const Arrivals& arrivals, const Outages& outages, SeesAlive sees_alive);

  void observe(const HistoryEvent& record);

  const Lifecycle& of(NodeId node) const { return lifecycles_[node]; }

  /// How the node last went down.
  const NodeChange& last_end(NodeId node) const { return ends_[node]; }

  /// False as long as all nodes must have all versions.
  bool has_changes() const { return has_changes_; }

  /// Whether a version belongs to the node that acknowledged it.
  bool are_owners() const { return are_owners_; }
  bool runs(NodeId node) const { return runs_[node]; }

  /// The versions from before this time have expired.
  Tick expired_before() const { return expires_ ? now_ - *expires_ : 0; }

  /// When a node last went down or came back, if the data is neither durable nor owned. Otherwise 0.
  Tick last_gap() const { return last_gap_; }

  /// Whether the program may lose its data whenever a node goes down.
  bool is_volatile() const { return !is_durable_ && !are_owners_; }

  /// Since when a node has believed another one alive, in the present lives of both; kNever: it has not.
  Tick knows_since(NodeId node, NodeId about) const { return knows_[index_of(node, about)].since; }

  /// Whether both nodes were ready at this time, and `node` had believed the other one alive all through its
  /// last restart.
  bool has_missed_restart(NodeId node, NodeId about, Tick at) const;

 private:
  /// What one node knows of the present life of another one.
  struct Knowledge {
    Tick since = kNever;
    Tick unaware_until = kEver;  // Until then, it went on believing the earlier incarnation alive.
  };

  std::size_t index_of(NodeId node, NodeId about) const {
    return std::size_t{node} * lifecycles_.size() + about;
  }
  void take(const ViewChange& peer_view);
  void take(const NodeChange& change);
  void start(NodeId node, Tick now);
  void take(const Sample& sample);
  void note_touch(NodeId node, NodeId peer) {
    lifecycles_[node].has_rejoined |= !lifecycles_[peer].may_stay_outside;
  }
  void trace(NodeId one, NodeId other) { lifecycles_[one].has_trace = lifecycles_[other].has_trace = true; }

  const ObservedVersions& observed_;
  const Arrivals& arrivals_;
  const Outages& outages_;
  SeesAlive sees_alive_;
  Duration period_of_members_;
  bool is_durable_;
  bool has_begun_ = false;
  std::optional<Duration> expires_;
  bool are_owners_;
  bool has_changes_ = expires_.has_value() || are_owners_;
  Tick now_ = 0;
  Tick last_gap_ = 0;
  std::vector<Lifecycle> lifecycles_;
  std::vector<NodeChange> ends_;  // by node: how it last went down
  std::vector<bool> is_removed_;  // since it last started
  std::vector<bool> runs_;
  std::vector<Knowledge> knows_;
};

}  // namespace hearsay::history
