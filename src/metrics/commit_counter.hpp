#pragma once

// The commit counter: which node holds which version, and when each version is committed. The caller reports
// every change. The counter passes messages on to its account, and notes why a lost version did not arrive.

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
  every_node,  ///< those that are down, too
  nodes_up,    ///< those that are up at that instant, at least one
};

class CommitCounter {
 public:
  /// All nodes are up and hold nothing. A commit counts until `deadline` after the publish.
  CommitCounter(NodeId nodes, RequiredNodes required, Duration deadline);

  /// `events` gets all that happens to messages and versions. It may be null.
  void set_event_sink(EventSink* events) {
    events_ = events;
    messages_.set_event_sink(events);
  }

  // ---- Versions and nodes

  /// A version enters. Returns its index, which counts from 0. A version that carries entries is committed
  /// when each required node holds it, or holds versions that overwrote all its keys.
  VersionIndex open(Version version, Tick published, std::shared_ptr<const Write> write = {});

  /// Sets what an open version carries. No node may have learned any version yet.
  void set_write(VersionIndex index, std::shared_ptr<const Write> write);

  /// The index of a version that was opened.
  std::optional<VersionIndex> find(Version version) const;

  /// A node that is up learned a version that it did not hold, from a message that `from` sent at `left`.
  /// Returns whether this committed the version.
  bool record_delivery(VersionIndex index, NodeId node, Tick at, NodeId from = kInitiator, Tick left = 0);

  /// A node went down, came up, or forgot all that it held and began its next incarnation.
  void record_down(NodeId node, Tick at = 0, FaultId by = kNoFault);
  void record_up(NodeId node, Tick at = 0);
  void record_wipe(NodeId node);

  /// A node no longer holds a version that it held.
  void record_forgetting(VersionIndex index, NodeId node);

  /// A node that is down begins or ceases to start. The cluster has not recovered meanwhile.
  void set_starting(bool is_starting) { is_starting ? recovery_.add_missing(1) : recovery_.hold(1); }

  /// Call this when all changes of an instant are recorded. Returns the versions that this commits: the last
  /// node that lacked one may have gone down, or may have learned versions that overwrote it.
  std::vector<VersionIndex> commit_due(Tick at);

  /// Does the same for an instant in which nodes have only learned. That costs no time for the other
  /// versions.
  std::vector<VersionIndex> commit_overtaken(Tick at);

  /// Measures recovery from faults that begin at `begin`. Call this before a version is opened.
  void measure_recovery(Tick begin) { recovery_.ask(begin); }

  /// Recovery does not wait for this version. Call it just before `record_healing`.
  void exclude_from_recovery(VersionIndex index) { recovery_.exclude(index); }

  /// Whether recovery is to be measured, and has not come yet.
  bool awaits_recovery() const { return recovery_.awaited(); }

  /// The faults healed at `at`. Call this at most once, when all changes of nodes in that instant are
  /// recorded. `before`: how many versions were published by then, if not all that are open now.
  void record_healing(Tick at, std::optional<VersionIndex> before = {});

  // ---- Messages: see MessageAccount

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

  /// An external client has published the version, so nobody waits for it. Call this before it settles.
  void mark_external(VersionIndex index);

  /// Nobody has written this external version, so it commits no older one by overwriting its keys.
  void mark_unpublished(VersionIndex index) { entries_[index].unpublished = true; }

  /// A node learned a version from an external client.
  void mark_delivered_externally(VersionIndex index) {
    Entry& entry = entries_[index];
    entry.is_delivered_externally = true;
    entry.record.sure = std::min(entry.record.sure, entry.holders);
  }

  // ---- The end of a version

  /// Makes the record of a version final, except for its coverage. Call this once, when the version is
  /// committed, or too late to be in time.
  void settle(VersionIndex index, Tick at);

  /// No node will learn this settled version any more. Changes of nodes then cost no time for it, unless
  /// recovery needs it. If all nodes are up and will stay up, this also frees the list of its holders.
  void release(VersionIndex index, bool nodes_may_go_down);

  /// Ends the run: settles all versions that have not settled. If the run was interrupted, a version that is
  /// not committed ends as open if its deadline is after `at`. Then moves the account, the versions and the
  /// digest to `outcome`.
  void close(Tick at, bool interrupted, Outcome& outcome);

  // ---- Queries

  /// Whether a node holds a version that is not released.
  bool holds(VersionIndex index, NodeId node) const {
    return index < count_opened() && !entries_[index].held.empty() && entries_[index].held.test(node);
  }

  /// A node that is up lacks a version of the scenario, and another node that is up holds it.
  struct Gap {
    VersionIndex version = 0;
    NodeId node = 0;
  };

  /// Returns the first gap from `from` on, in the order of versions and then of nodes.
  std::optional<Gap> find_gap(Gap from) const;

  /// The nodes that hold a version that is not released.
  const BitSet& holders_of(VersionIndex index) const { return entries_[index].held; }

  /// What versions carry, and which values nodes serve.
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

  /// When all required nodes first held the version, in time or not; kNever: never.
  Tick completed_at(VersionIndex index) const { return entries_[index].complete; }

  /// What is known of a version. Once it has settled, only `close` adds to this: the coverage.
  const VersionRecord& record(VersionIndex index) const { return entries_[index].record; }

  bool is_committed(VersionIndex index) const { return entries_[index].record.committed != kNever; }
  bool is_settled(VersionIndex index) const { return entries_[index].settled; }
  bool are_all_settled() const {
    return settled_ == entries_.size();
  }  ///< all versions, except external ones
  Tick last_settled() const { return last_settled_; }  ///< when the last one settled; 0: none did
  Tick deadline(VersionIndex index) const { return entries_[index].record.published + deadline_; }
  Version version(VersionIndex index) const { return entries_[index].record.version; }
  NodeId holders(VersionIndex index) const { return entries_[index].holders; }
  std::uint64_t in_flight(VersionIndex index) const { return messages_.in_flight(index); }
  VersionIndex count_opened() const { return static_cast<VersionIndex>(entries_.size()); }
  const MessageCounts& messages() const { return messages_.counts(); }
  std::uint64_t commits() const { return commits_; }

 private:
  static constexpr FaultId kRefused = 0xFF;

  struct Entry {
    VersionRecord record;
    BitSet held = {};       // empty once released
    BitSet overtaken = {};  // nodes that lack it, but hold newer values of all its keys; may be empty
    BitSet last_held = {};  // `held` at the release, if nodes may change afterwards
    VersionIndex released_before = 0;  // how many versions were released before it
    NodeId holders = 0;
    NodeId missing = 0;        // how many required nodes lack it
    Tick complete = kNever;    // when `missing` was first 0
    std::size_t position = 0;  // in `unreleased_`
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
  std::vector<Entry> entries_;                         // by index
  std::unordered_map<Version, VersionIndex> indices_;  // looked up only, never iterated
  std::vector<VersionIndex> unsettled_;                // also versions that settled since commit_due
  std::vector<VersionIndex> unreleased_;               // versions that are not released, in any order
  std::vector<VersionIndex> overtaken_;  // versions that an overtaking has completed in this instant
  SparseNodeMap<Incarnation> incarnations_;
  SparseNodeMap<VersionIndex>
      released_at_wipe_;  // how many versions were released when the node was last wiped
  Downtimes downtimes_{nodes_};
  Shortfalls restarted_;
  Tick last_settled_ = 0;
  std::size_t settled_ = 0;  // how many are settled or foreign
  MessageAccount messages_;
  std::uint64_t commits_ = 0;
  RecoveryMeter recovery_;
  KeyValueState state_;
  Digest learned_;
  EventSink* events_ = nullptr;
};

}  // namespace hearsay::metrics
