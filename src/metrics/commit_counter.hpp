#pragma once

// The commit counter tracks which node holds which version, and when each version is committed. The caller
// reports every change. The counter also counts messages in a `MessageAccount`, and records why a lost
// version did not arrive.
//
// A version is opened when it is published, and is committed if all required nodes hold it by its deadline.
// It settles when that outcome is final, and is released when no node can learn it any more. A version may
// carry entries, which are the keys and values that it writes.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <unordered_map>
#include <vector>

#include "base/bits.hpp"
#include "base/digest.hpp"
#include "base/ids.hpp"
#include "base/message_batch.hpp"
#include "base/sparse.hpp"
#include "base/time.hpp"
#include "metrics/downtimes.hpp"
#include "metrics/event.hpp"
#include "metrics/key_value_state.hpp"
#include "metrics/message_account.hpp"
#include "metrics/missed_messages.hpp"
#include "metrics/outcome.hpp"
#include "metrics/recovery.hpp"

namespace hearsay::metrics {

/// Which nodes must hold a version for it to be committed.
enum class RequiredNodes {
  every_node,  ///< All nodes, including those that are down.
  nodes_up,    ///< The nodes that are up at that instant. There must be at least one.
};

class CommitCounter {
 public:
  /// At first, all nodes are up and hold nothing. A version must commit within `deadline` of being published.
  CommitCounter(NodeId nodes, RequiredNodes required, Duration deadline);

  /// Sets the receiver of the events of messages and versions. `events` may be null.
  void set_event_sink(EventSink* events) {
    events_ = events;
    messages_.set_event_sink(events);
  }

  // ---- Versions and nodes

  /// Adds a version to the run, and returns its index, which counts from 0. A version with key/value entries
  /// is committed when each required node holds either that version, or newer values of all its keys.
  VersionIndex open(Version version, Tick published, std::shared_ptr<const Write> write = {});

  /// Sets the entries of a version that is already open. No node may have learned any version yet.
  void set_write(VersionIndex index, std::shared_ptr<const Write> write);

  /// Returns the index of a version, or nothing if it was never opened.
  std::optional<VersionIndex> find(Version version) const;

  /// Records that a node has learned a version from a message that `from` sent at `left`. The node must be
  /// up, and must not hold the version yet. Returns whether this has committed the version.
  bool record_delivery(VersionIndex index, NodeId node, Tick at, NodeId from = kInitiator, Tick left = 0);

  /// These three record that a node went down, came up, or was wiped, which means that its data was erased. A
  /// wiped node loses all its versions, and its `incarnation` increases.
  void record_down(NodeId node, Tick at = 0, FaultId by = kNoFault);
  void record_up(NodeId node, Tick at = 0);
  void record_wipe(NodeId node);

  /// Records that a node no longer holds a version.
  void record_forgetting(VersionIndex index, NodeId node);

  /// Records that a node that is down has begun or finished starting up. While a node is starting, the
  /// cluster does not count as recovered.
  void set_starting(bool is_starting) { is_starting ? recovery_.add_missing(1) : recovery_.hold(1); }

  /// Call this when all changes of an instant are recorded. Commits and returns the versions that became
  /// complete without a delivery: the last node that was missing one may have gone down, or may have learned
  /// newer values of all its keys.
  std::vector<VersionIndex> commit_due(Tick at);

  /// A faster `commit_due` for an instant in which no node went down or came up. It only checks the versions
  /// that newer writes have overwritten.
  std::vector<VersionIndex> commit_overtaken(Tick at);

  /// Enables the measurement of recovery: the time from the end of the faults until every node that is up
  /// holds every version that they may have affected. The faults begin at `begin`. Call this before a version
  /// is opened.
  void measure_recovery(Tick begin) { recovery_.ask(begin); }

  /// Makes recovery not wait for this version. Call this just before `record_healing`.
  void exclude_from_recovery(VersionIndex index) { recovery_.exclude(index); }

  /// Whether recovery is being measured, and the cluster has not recovered yet.
  bool awaits_recovery() const { return recovery_.awaited(); }

  /// Records that the faults healed (ended) at `at`, which is where the recovery time starts. Call this at
  /// most once, when all changes of nodes in that instant are recorded. `before` is the number of versions
  /// published by then. By default, it is the number opened so far.
  void record_healing(Tick at, std::optional<VersionIndex> before = {});

  // ---- Messages: see `MessageAccount`

  void record_sent(const MessageBatch& batch, std::span<const VersionIndex> carried);
  void record_altered(std::span<const VersionIndex> sent, std::span<const VersionIndex> received) {
    messages_.record_altered(sent, received);
  }
  void record_delivered(std::span<const VersionIndex> carried, std::uint64_t messages = 1) {
    messages_.record_delivered(carried, messages);
  }
  void record_rejected(std::span<const VersionIndex> carried, NodeId to);
  void record_failed(std::span<const VersionIndex> carried, NodeId to);

  /// Records the message as delivered, rejected or failed, and emits its event.
  void record_arrival(const MessageArrival& message, std::span<const VersionIndex> carried);

  // ---- External clients

  void record_external_request() { messages_.record_external_request(); }

  /// Marks a version as published by an external client, so that the run does not wait for it. Call this
  /// before it settles.
  void mark_external(VersionIndex index);

  /// Marks an external version that no client has written, such as one that was altered in transit. Normally,
  /// a node that holds newer values of all keys of an older version counts as holding that version. The
  /// values of a marked version do not count for this.
  void mark_unpublished(VersionIndex index) { entries_[index].unpublished = true; }

  /// Records that a node learns a version from an external client, not by gossip. That makes the version's
  /// outcome uncertain: see `VersionRecord::unsure`.
  void mark_delivered_externally(VersionIndex index) {
    Entry& entry = entries_[index];
    entry.is_delivered_externally = true;
    entry.record.sure = std::min(entry.record.sure, entry.holders);
  }

  // ---- The end of a version

  /// Makes the record of a version final, except for `VersionRecord::coverage`, which `close` sets. Call this
  /// once, when the version is committed or can no longer meet its deadline.
  void settle(VersionIndex index, Tick at);

  /// Releases a settled version. Call this when no node will learn it any more. The version is then no longer
  /// updated when a node goes down, comes up or is wiped, which saves time. If all nodes are up and will stay
  /// up, this also frees the set of its holders. Does nothing if the measurement of recovery still needs the
  /// version.
  void release(VersionIndex index, bool nodes_may_go_down);

  /// Ends the run, and settles all remaining versions. If the run was interrupted, an uncommitted version
  /// whose deadline is after `at` ends as `VersionEnd::open`. Then moves the message counts, the versions and
  /// the hash of all deliveries to `outcome`.
  void close(Tick at, bool interrupted, Outcome& outcome);

  // ---- Queries

  /// Whether a node holds a version. Always false once the version is released.
  bool holds(VersionIndex index, NodeId node) const {
    return index < count_opened() && !entries_[index].held.empty() && entries_[index].held.test(node);
  }

  /// A version that is missing at `node`, which is up, while another node that is up holds it. Versions of
  /// external clients do not count.
  struct Gap {
    VersionIndex version = 0;
    NodeId node = 0;
  };

  /// Returns the first gap from `from` on, in the order of versions and then of nodes.
  std::optional<Gap> find_gap(Gap from) const;

  /// The nodes that hold a version. The set is empty once the version is released.
  const BitSet& holders_of(VersionIndex index) const { return entries_[index].held; }

  /// The key/value entries of the versions, and which values the nodes serve.
  KeyValueState& state() { return state_; }
  const KeyValueState& state() const { return state_; }
  KeyValueState::Holds holds_function() const {
    return [this](VersionIndex index, NodeId node) { return holds(index, node); };
  }

  /// How often the node was wiped.
  Incarnation incarnation(NodeId node) const { return incarnations_[node]; }

  /// The versions that had not settled at the last `commit_due`, in order of opening. Some may have settled
  /// since.
  const std::vector<VersionIndex>& unsettled() const { return unsettled_; }

  /// When all required nodes first held the version, even after its deadline. `kNever` if they never did.
  Tick completed_at(VersionIndex index) const { return entries_[index].complete; }

  /// What is known about a version. Once it has settled, only `close` changes the record.
  const VersionRecord& record(VersionIndex index) const { return entries_[index].record; }

  bool is_committed(VersionIndex index) const { return entries_[index].record.committed != kNever; }
  bool is_settled(VersionIndex index) const { return entries_[index].settled; }
  /// Whether all versions have settled, apart from those of external clients.
  bool are_all_settled() const { return settled_ == entries_.size(); }
  /// The latest time at which a version settled, or 0 if none has.
  Tick last_settled() const { return last_settled_; }
  Tick deadline(VersionIndex index) const { return entries_[index].record.published + deadline_; }
  Version version(VersionIndex index) const { return entries_[index].record.version; }
  NodeId holders(VersionIndex index) const { return entries_[index].holders; }
  std::uint64_t in_flight(VersionIndex index) const { return messages_.in_flight(index); }
  VersionIndex count_opened() const { return static_cast<VersionIndex>(entries_.size()); }
  const MessageCounts& messages() const { return messages_.counts(); }
  std::uint64_t commits() const { return commits_; }

 private:
  /// Takes the place of a fault's id in `Entry::misses` for a message that failed or was rejected.
  static constexpr FaultId kRefused = 0xFF;

  struct Entry {
    VersionRecord record;
    BitSet held = {};  // The nodes that hold the version. Empty once it is released.
    // The nodes that are missing the version, but hold newer values of all its keys. Allocated on first use.
    BitSet overtaken = {};
    // `held` at the time of the release. Only kept if nodes may go down or come up afterwards.
    BitSet last_held = {};
    VersionIndex released_before = 0;  // How many versions were released before this one.
    NodeId holders = 0;
    NodeId missing = 0;        // How many required nodes are missing the version.
    Tick complete = kNever;    // When `missing` was first 0.
    std::size_t position = 0;  // The version's position in `unreleased_`.
    MissedMessages misses = {};
    bool settled = false;
    bool is_delivered_externally = false;
    bool unpublished = false;

    bool collects_misses() const { return !settled && record.committed == kNever; }
    bool is_missing_at(NodeId node) const {
      return !held.test(node) && (overtaken.empty() || !overtaken.test(node));
    }
  };

  bool is_up(NodeId node) const { return up_ == nodes_ || !down_.test(node); }
  bool must_hold(NodeId node) const { return required_ == RequiredNodes::every_node || is_up(node); }
  NodeId required_nodes() const { return required_ == RequiredNodes::every_node ? nodes_ : up_; }
  VersionIndex count_released() const {
    return count_opened() - static_cast<VersionIndex>(unreleased_.size());
  }
  bool commit(Entry& entry, Tick at);
  void overtake(VersionIndex index, NodeId node, Tick at);
  std::uint64_t count_missing(NodeId node) const;
  NodeId count_missing_nodes(const Entry& entry) const;
  double coverage(const Entry& entry) const;
  void record_misses(Entry& entry, const MessageBatch& batch);
  void record_refused(std::span<const VersionIndex> carried, NodeId to);
  void attribute_loss(Entry& entry) const;
  void note_absent_nodes(Entry& entry) const;
  void count_shortfalls(const Entry& entry);
  bool still_holds(const Entry& entry, NodeId node) const;

  NodeId nodes_;
  RequiredNodes required_;
  Duration deadline_;
  NodeId up_;
  BitSet down_;
  std::vector<Entry> entries_;  // By version index.
  // Never iterated, since its order is not deterministic.
  std::unordered_map<Version, VersionIndex> indices_;
  // May include versions that have settled since the last `commit_due`.
  std::vector<VersionIndex> unsettled_;
  std::vector<VersionIndex> unreleased_;  // The versions that are not released, in any order.
  // The versions that became complete in this instant because newer writes overwrote them.
  std::vector<VersionIndex> overtaken_;
  SparseNodeMap<Incarnation> incarnations_;
  // By node: how many versions had been released when it was last wiped.
  SparseNodeMap<VersionIndex> released_at_wipe_;
  Downtimes downtimes_{nodes_};
  MissingAfterRestart restarted_;
  Tick last_settled_ = 0;
  std::size_t settled_ = 0;  // How many versions are settled or external.
  MessageAccount messages_;
  std::uint64_t commits_ = 0;
  RecoveryMeter recovery_;
  KeyValueState state_;
  Digest learned_;
  EventSink* events_ = nullptr;
};

}  // namespace hearsay::metrics
