#pragma once

// Tracks how each node came to be in the cluster: whether it joined late, lost its data, moved to a new
// address or was removed. This decides which writes the node must have. A plain `kill` fault changes none of
// it, even if the kill wipes the data directory.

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
    bool has_joined = false;  ///< Whether the node has started at least once.
    bool is_leaving = false;
    bool is_joining = false;  ///< Whether its command to join is still pending.
    /// Whether its latest start was a late one, had an empty data directory, or followed its removal.
    bool needs_join = false;
    bool is_stopped_or_off = false;  ///< Whether it is down because of a stop or a power loss.
    bool has_been_ready = false;     ///< Whether any incarnation of the node has been ready.
    /// Whether it has done its job: it exited with 0, and no restart policy starts it again.
    bool has_finished = false;
    bool has_gone_down = false;       ///< Whether it has gone down since the cluster formed.
    bool has_lost_its_place = false;  ///< Whether it has ever been wiped, moved, removed or asked to leave.
    Tick started = 0;
    /// When it last lost its data directory, other than by a plain kill. -1 if it never has.
    Tick emptied = -1;

    // The next fields describe a joiner: a node that the others must admit anew.
    Tick entered = kNever;  ///< When it was ready and had completed its join. `kNever` if it is not a joiner.
    std::string join_reason = {};  ///< How it became a joiner, for the text of findings: "joined at 5s".
    bool may_miss_earlier_writes = false;  ///< Whether it need not have the writes from before it joined.
    /// Whether it must get the earlier writes back: the program is durable, and the node has lost its disk
    /// since it became a member.
    bool must_regain_writes = false;
    Tick member_since = 0;  ///< When it last became a new member, as by a late start or after its removal.
    /// Whether, since its start, it has been in contact with a node that is certainly still a member.
    bool has_rejoined = false;
    /// Whether it may fail to rejoin without being at fault: it was moved, wiped, or removed while it ran.
    bool may_stay_outside = false;
    /// Whether, since its start, it and a peer have exchanged a write, or one has seen the other alive.
    bool has_peer_contact = false;
    /// Whether it gave up joining: it exited before any contact with a peer, while faults dropped its
    /// packets.
    bool gave_up_joining = false;
  };

  using SeesAlive = std::function<bool(NodeId node, NodeId about)>;

  /// `observed`, `arrivals` and `outages` must outlive this object, and must receive each event before this
  /// object does.
  NodeLifecycles(const scenario::Scenario& scenario, const ObservedVersions& observed,
                 const Arrivals& arrivals, const Outages& outages, SeesAlive sees_alive);

  void observe(const HistoryEvent& record);

  const Lifecycle& of(NodeId node) const { return lifecycles_[node]; }

  /// The event with which `node` last went down.
  const NodeChange& last_end(NodeId node) const { return ends_[node]; }

  /// Whether some node may be exempt from having some write. False as long as all nodes must have all writes.
  bool has_changes() const { return has_changes_; }

  /// Whether each write is owned by the node that acknowledged it (`owned = true`).
  bool are_owners() const { return are_owners_; }
  bool runs(NodeId node) const { return runs_[node]; }

  /// Writes that began before this time have expired.
  Tick expired_before() const { return expires_ ? now_ - *expires_ : 0; }

  /// When a node last went down or came back, if the program `is_volatile`. Otherwise 0.
  Tick last_gap() const { return last_gap_; }

  /// Whether the program may lose data whenever a node goes down, because its data is neither durable nor
  /// owned.
  bool is_volatile() const { return !is_durable_ && !are_owners_; }

  /// Returns when `node` first saw `about` alive, in the current incarnations of both. `kNever` if it has
  /// not.
  Tick knows_since(NodeId node, NodeId about) const { return knows_[index_of(node, about)].since; }

  /// Whether both nodes were ready at time `at`, and `node` had kept seeing `about` as alive throughout the
  /// latest restart of `about`.
  bool has_missed_restart(NodeId node, NodeId about, Tick at) const;

 private:
  /// What one node knows about the current incarnation of another node.
  struct Knowledge {
    Tick since = kNever;
    Tick unaware_until =
        kBeforeAllTime;  // Until when the node kept seeing the previous incarnation as alive.
  };

  std::size_t index_of(NodeId node, NodeId about) const {
    return std::size_t{node} * lifecycles_.size() + about;
  }
  void take(const ViewChange& peer_view);
  void take(const NodeChange& change);
  void start(NodeId node, Tick now);
  void take(const Sample& sample);
  /// Records a contact with `peer`. It shows that `node` has rejoined, unless `peer` may be outside the
  /// cluster itself.
  void note_peer_contact(NodeId node, NodeId peer) {
    lifecycles_[node].has_rejoined |= !lifecycles_[peer].may_stay_outside;
  }
  void trace(NodeId one, NodeId other) {
    lifecycles_[one].has_peer_contact = lifecycles_[other].has_peer_contact = true;
  }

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
  std::vector<NodeChange> ends_;  // By node: how it last went down.
  std::vector<bool> is_removed_;  // By node: whether it has been removed since it last started.
  std::vector<bool> runs_;
  std::vector<Knowledge> knows_;
};

}  // namespace hearsay::history
