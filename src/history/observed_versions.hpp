#pragma once

// Which node showed which version, and when. Beside these facts it keeps hints: which messages seemed to tell
// a version, and what became of them.
//
// A read that follows a log or a subscription shows only news. It cannot show that a node forgot a version,
// so a version that it once showed counts as held. And it cannot show what a node got while nobody followed
// it, or kept on disk. So a node need not show the versions that were written before the read last began to
// follow it.

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "history/history_event.hpp"

namespace hearsay::history {

class ObservedVersions {
 public:
  /// The write of one version.
  struct Write {
    NodeId node;  ///< the node that a client asked
    std::int64_t value;
    Tick asked;
    Tick acknowledged = kNever;
    bool sent = false;  ///< hint: some node sent the version to another one
    std::uint32_t key = 0;
    bool deletes = false;
    std::string name = {};  ///< of a message that the program has made itself
  };

  /// One version at one node.
  struct Trail {
    Tick seen = kNever;        ///< when a read showed it first
    Tick absent_until = 0;     ///< the node did not serve it before this
    Tick kept = kNever;        ///< when the node last showed it
    Tick missing_at = kNever;  ///< when a read first lacked it after that, though the node had stayed up
    Tick had = kNever;         ///< when the node first showed or acknowledged it
    Tick killed = kNever;      ///< when a fault first killed the node after that
    Tick changed = 0;          ///< A read last changed `held` at this time, or showed it anew after a kill.
    bool held = false;         ///< at the last read

    // Hints:
    bool by_several = false;  ///< other faults than `by` dropped some, too
    bool is_sent_again = false;
    FaultId by = kNoFault;        ///< the fault that dropped the last message
    NodeId from = kInitiator;     ///< who told it first
    Tick first_sent_at = kNever;  ///< when a message first told it
    Tick last_sent_at = kNever;   ///< when one last did
    Tick missed = kNever;         ///< when a message to the node was last dropped or refused
    std::uint32_t dropped = 0;    ///< messages to the node that faults dropped
    std::uint32_t refused = 0;    ///< messages that came while the node was down
  };

  /// One node.
  struct Holder {
    Tick killed = kNever;           ///< when a fault last killed it
    bool wiped = false;             ///< that fault emptied its folder
    Tick sent = -1;                 ///< when it last sent another node anything
    Tick missed = -1;               ///< when a message to it was last dropped or refused
    VersionIndex held = 0;          ///< how many versions its last read showed
    VersionIndex acknowledged = 0;  ///< how many of these are acknowledged
    bool shows_all = false;         ///< each of its samples is its whole state

    /// It need not show versions that were written before this. kNever: nobody knows what it holds.
    Tick unobserved_until = 0;
  };

  /// What the latest sample changed.
  struct Change {
    bool is_news = false;
    std::optional<VersionIndex> lost = {};  ///< a version that the node's sample before it showed
    std::map<VersionIndex, Tick> regained =
        {};  ///< The node shows these again, and had lacked them since these times.
  };

  explicit ObservedVersions(NodeId nodes) : holders_(nodes), held_(nodes) {}

  void observe(const HistoryEvent& record);

  NodeId nodes() const { return static_cast<NodeId>(holders_.size()); }
  VersionIndex versions() const { return static_cast<VersionIndex>(writes_.size()); }
  VersionIndex acknowledged() const { return acknowledged_; }
  const Write& write(VersionIndex index) const { return writes_[index]; }
  const Trail& trail(VersionIndex index, NodeId node) const {
    return trails_[std::size_t{index} * nodes() + node];
  }
  const Holder& holder(NodeId node) const { return holders_[node]; }
  const Change& change() const { return change_; }

  bool is_acknowledged(VersionIndex index) const { return writes_[index].acknowledged != kNever; }

  /// Whether the node holds the version, and has shown it since a fault last killed the node.
  bool is_shown_since_kill(VersionIndex index, NodeId node) const {
    const Holder& own = holders_[node];
    return trail(index, node).held &&
           (own.shows_all || own.killed == kNever || trail(index, node).kept > own.killed);
  }

  /// Whether the node has not shown some acknowledged version that was written at `since` or later.
  bool is_missing_any(NodeId node, Tick since) const;

  /// Which of some nodes lack a version.
  struct MissingReplicas {
    std::vector<NodeId> sure = {};  ///< These lack it, though they would show it.
    bool is_held = false;           ///< by one of them
  };
  MissingReplicas missing_replicas_of(VersionIndex index, const std::vector<NodeId>& among) const;

  /// Whether one answer or line has had the same number twice.
  bool has_repeats() const { return has_repeats_; }

  // ---- Hints.

  /// Whether nothing speaks against the hints, and they agree with the reads: some message seemed to tell a
  /// version, and every version that a node served had come from a client or in such a message.
  bool hints_fit() const;

  bool may_know(VersionIndex index, NodeId node) const {
    return writes_[index].node == node ||
           std::min(trail(index, node).first_sent_at, trail(index, node).seen) != kNever;
  }

  /// Which node seems to have told the version to `node` first. kInitiator: a client did. `node` itself: no
  /// message was seen.
  NodeId first_sender(VersionIndex index, NodeId node) const {
    if (node == writes_[index].node) return kInitiator;
    return trail(index, node).from == kInitiator ? node : trail(index, node).from;
  }

  /// Whether some message seemed to tell several versions.
  bool share_messages() const { return share_messages_; }

  /// Whether each message went from a known node to another, and none to a service.
  bool are_all_direct() const { return are_all_direct_; }

 private:
  Trail& at(VersionIndex index, NodeId node) { return trails_[std::size_t{index} * nodes() + node]; }
  void take(const Operation& operation);
  void take(const Sample& sample);
  void take(const NodeChange& change);
  void take(const Message& message);
  void show(VersionIndex index, const Sample& sample);
  void set_held(VersionIndex index, NodeId node, bool held);
  void begin();

  std::vector<Holder> holders_;
  std::vector<std::vector<VersionIndex>>
      held_;                             // by node: all that it holds, and some that it no longer does
  std::vector<std::uint64_t> shown_in_;  // by version: the number of the last sample that had it
  std::uint64_t samples_ = 0;
  std::vector<Write> writes_;
  std::vector<Trail> trails_;  // by version and node
  VersionIndex acknowledged_ = 0;
  Change change_;
  bool has_repeats_ = false;
  bool distrusts_hints_ = false;
  bool share_messages_ = false;
  bool are_all_direct_ = true;
};

}  // namespace hearsay::history
