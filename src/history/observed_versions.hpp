#pragma once

// Records which node showed which version (write) in a read, and when. Besides these facts it keeps hints:
// which messages seemed to carry a version, and whether they arrived.
//
// A read that follows a log or a subscription is incremental: it shows only additions. It cannot show that a
// node has lost a version, so a version that it has shown once counts as held. Nor can it show what a node
// received while no client was following it, or what the node kept on disk. So a node need not show the
// versions that were written before the current subscription began.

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
  /// The write that created one version.
  struct Write {
    NodeId node;  ///< The node to which the client sent the write.
    std::int64_t value;
    Tick asked;
    Tick acknowledged = kNever;
    bool sent = false;  ///< A hint: whether some node sent the version to another node.
    std::uint32_t key = 0;
    bool deletes = false;
    /// The program's name for a write that it made itself. Empty if a client made the write.
    std::string name = {};
  };

  /// What is known about one version at one node. A time is `kNever` if its event has not happened.
  struct Trail {
    Tick seen = kNever;     ///< When a read first showed the version.
    Tick absent_until = 0;  ///< A lower bound on when the node began to serve it.
    Tick kept = kNever;     ///< When a read last showed it.
    /// When a later read first missed it, although the node had stayed up. Reset if the version returns.
    Tick missing_at = kNever;
    Tick had = kNever;     ///< When the node first showed or acknowledged it.
    Tick killed = kNever;  ///< When a fault first killed the node after `had`.
    Tick changed = 0;   ///< When a read last changed `held`, or first showed the version again after a kill.
    bool held = false;  ///< Whether the node has the version, as of its latest read.

    // The next fields are hints. They describe the messages to this node that seemed to carry the version.
    bool by_several = false;  ///< Whether faults other than `by` also dropped such messages.
    bool is_sent_again = false;
    FaultId by = kNoFault;        ///< The fault that dropped the latest dropped message.
    NodeId from = kInitiator;     ///< The sender of the first message that arrived.
    Tick first_sent_at = kNever;  ///< When the first message arrived.
    Tick last_sent_at = kNever;   ///< When the latest message arrived.
    Tick missed = kNever;         ///< When a message was last dropped or refused.
    std::uint32_t dropped = 0;    ///< The number of messages that faults dropped.
    std::uint32_t refused = 0;    ///< The number of messages that came while the node was down.
  };

  /// What is known about one node.
  struct Holder {
    Tick killed = kNever;           ///< When a fault last killed the node, or `kNever`.
    bool wiped = false;             ///< Whether that kill emptied its data directory.
    Tick sent = -1;                 ///< When it last sent anything to another node, or -1.
    Tick missed = -1;               ///< When a message to it was last dropped or refused, or -1.
    VersionIndex held = 0;          ///< The number of versions that it has, as of its latest read.
    VersionIndex acknowledged = 0;  ///< The number of acknowledged versions among those.
    bool reads_are_complete =
        false;  ///< Whether its reads return its complete state, and not only additions.

    /// The node need not show versions that were written before this time, since no client was following it.
    /// `kNever` if the node cannot be read, so that its state is unknown.
    Tick unobserved_until = 0;
  };

  /// What the latest `Sample` changed.
  struct Change {
    bool is_news = false;
    /// The lowest version that the node's previous sample had and this one is missing.
    std::optional<VersionIndex> lost = {};
    /// The versions that the node shows again, each with the time since which it had been missing.
    std::map<VersionIndex, Tick> regained = {};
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

  /// Whether `node` has the version, and has shown it since a fault last killed the node.
  bool is_shown_since_kill(VersionIndex index, NodeId node) const {
    const Holder& own = holders_[node];
    return trail(index, node).held &&
           (own.reads_are_complete || own.killed == kNever || trail(index, node).kept > own.killed);
  }

  /// Whether `node` is missing an acknowledged version that was written at `since` or later.
  bool is_missing_any(NodeId node, Tick since) const;

  /// Which nodes of a given set are missing a version.
  struct MissingReplicas {
    std::vector<NodeId> sure = {};  ///< The nodes that certainly miss it, since a read would have shown it.
    bool is_held = false;           ///< Whether any node of the set has it.
  };
  MissingReplicas missing_replicas_of(VersionIndex index, const std::vector<NodeId>& among) const;

  /// Whether a single response or log line has ever listed the same version twice.
  bool has_repeats() const { return has_repeats_; }

  // ---- Hints.

  /// Whether the hints can be trusted. That requires that no message was ambiguous, that some message seemed
  /// to carry a version, and that every version that a node served had first reached it from a client or in
  /// such a message.
  bool hints_fit() const;

  bool may_know(VersionIndex index, NodeId node) const {
    return writes_[index].node == node ||
           std::min(trail(index, node).first_sent_at, trail(index, node).seen) != kNever;
  }

  /// Returns the node that seems to have first sent the version to `node`. Returns `kInitiator` if a client
  /// did, and `node` itself if no such message was seen.
  NodeId first_sender(VersionIndex index, NodeId node) const {
    if (node == writes_[index].node) return kInitiator;
    return trail(index, node).from == kInitiator ? node : trail(index, node).from;
  }

  /// Whether some message seemed to carry several versions.
  bool share_messages() const { return share_messages_; }

  /// Whether every message went from a known node to another node, and none went to a Maelstrom service.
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
  // By node: all versions that it has, and possibly some that it no longer has.
  std::vector<std::vector<VersionIndex>> held_;
  std::vector<std::uint64_t> shown_in_;  // By version: the sequence number of the latest sample that had it.
  std::uint64_t samples_ = 0;
  std::vector<Write> writes_;
  std::vector<Trail> trails_;  // By version, and then by node.
  VersionIndex acknowledged_ = 0;
  Change change_;
  bool has_repeats_ = false;
  bool distrusts_hints_ = false;
  bool share_messages_ = false;
  bool are_all_direct_ = true;
};

}  // namespace hearsay::history
