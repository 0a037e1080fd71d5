#pragma once

// The commit counter and the account of messages: who holds which version, what is committed, and where each
// message went. The ledger relies on its caller to report every change.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <unordered_map>
#include <vector>

#include "base/batch.hpp"
#include "base/bits.hpp"
#include "base/digest.hpp"
#include "base/ids.hpp"
#include "base/sparse.hpp"
#include "base/time.hpp"
#include "metrics/downtimes.hpp"
#include "metrics/event.hpp"
#include "metrics/misses.hpp"
#include "metrics/outcome.hpp"
#include "metrics/recovery.hpp"
#include "metrics/state.hpp"

namespace hearsay::metrics {

/// Which nodes must hold a version for it to be committed.
enum class Required {
  every_node,  ///< those that are down, too
  nodes_up,    ///< those that are up at that instant, at least one
};

class Ledger {
 public:
  /// All nodes are up and hold nothing. A commit counts until `deadline` after the publish.
  Ledger(NodeId nodes, Required required, Duration deadline);

  /// Also tells `events` everything that happens to messages, and what nodes learn; null: tells nobody.
  void tell(EventSink* events) { events_ = events; }

  /// A version enters. Returns its index, which counts from 0. A version that carries entries is committed
  /// when each required node holds it, or holds versions that overwrote all its keys.
  Slot open(Version version, Tick published, std::shared_ptr<const Write> write = {});

  /// Says later what an open version carries. No node may have learned any version yet.
  void carries(Slot slot, std::shared_ptr<const Write> write);

  /// The index of a version that was opened.
  std::optional<Slot> find(Version version) const;

  /// A node that is up learned a version that it did not hold, from a message that `from` sent at `left`.
  /// Returns whether this committed the version.
  bool learned(Slot slot, NodeId node, Tick at, NodeId from = kInitiator, Tick left = 0);

  /// A node went down, came up, or forgot all that it held and began its next life.
  void down(NodeId node, Tick at = 0, Fate by = kGoesOn);
  void up(NodeId node, Tick at = 0);
  void wiped(NodeId node);

  /// A node no longer holds a version that it held.
  void forgot(Slot slot, NodeId node);

  /// A node that is down begins or ceases to start. The cluster has not recovered meanwhile.
  void starting(bool is_starting) { is_starting ? recovery_.lack(1) : recovery_.hold(1); }

  /// Call this when all changes of an instant are told. Returns the versions that this commits: the last node
  /// that lacked one may have gone down, or may have learned versions that overwrote it.
  std::vector<Slot> commit_due(Tick at);

  /// The same for an instant in which nodes have only learned. It costs no time for the other versions.
  std::vector<Slot> commit_overtaken(Tick at);

  /// Measures recovery from faults that begin at `begin`. `healed` will say when they have healed. Call this
  /// before a version is opened.
  void ask_recovery(Tick begin) { recovery_.ask(begin); }

  /// Recovery does not wait for this version. Call it just before `healed`.
  void excuse(Slot slot) { recovery_.excuse(slot); }

  /// Whether recovery is to be measured, and has not come yet.
  bool awaits_recovery() const { return recovery_.awaited(); }

  /// The faults healed at `at`. Call this at most once, when all changes of nodes in that instant are told.
  /// `before`: how many versions were published by then, if not all that are open now.
  void healed(Tick at, std::optional<Slot> before = {});

  /// Messages left their senders, each with its fate. They tell these versions.
  void sent(const Batch& batch, std::span<const Slot> told);

  /// A message in flight tells other versions than those that it was sent with.
  void altered(std::span<const Slot> sent, std::span<const Slot> received) {
    for (const Slot slot : sent) --entries_[slot].in_flight;
    for (const Slot slot : received) ++entries_[slot].in_flight;
  }

  /// The receiver of a message took it in, or rejected it because it was garbled, or the message failed.
  /// `told`: the versions that the message tells.
  void delivered(std::span<const Slot> told, std::uint64_t messages = 1);
  void rejected(std::span<const Slot> told, NodeId to);
  void failed(std::span<const Slot> told, NodeId to);

  /// `arrived` calls `delivered`, `rejected` or `failed`, whichever fits the message, and reports the event.
  struct Arrival {
    Tick at;
    NodeId from;
    NodeId to;
    bool fails;
    bool garbled;
  };
  void arrived(const Arrival& message, std::span<const Slot> told);

  /// An outside client made a request. It counts apart from the messages of the run.
  void foreign() { ++messages_.foreign; }

  /// An outside client published the version: nobody waits for it. Call this before it settles.
  void foreign(Slot slot);

  /// Nobody has written this foreign version, so it commits no older one by overwriting its keys.
  void unpublished(Slot slot) { entries_[slot].unpublished = true; }

  /// A node learned a version from an outside client.
  void meddled(Slot slot) {
    Entry& entry = entries_[slot];
    entry.meddled = true;
    entry.record.sure = std::min(entry.record.sure, entry.holders);
  }

  /// Makes the record of a version final, except for its coverage. Call this once, when the version is
  /// committed, or too late to be in time.
  void settle(Slot slot, Tick at);

  /// No node will learn this settled version any more. Changes of nodes then cost no time for it, unless
  /// recovery needs it. If all nodes are up and will stay up, this also frees the list of its holders.
  void release(Slot slot, bool nodes_may_go_down);

  /// Ends the run: settles all versions that have not settled. If the run was interrupted, a version that is
  /// not committed ends as open if its deadline is after `at`. Then moves the account, the versions and the
  /// digest to `outcome`.
  void close(Tick at, bool interrupted, Outcome& outcome);

  /// Whether a node holds a version that is not released.
  bool holds(Slot slot, NodeId node) const {
    return slot < opened() && !entries_[slot].held.empty() && entries_[slot].held.test(node);
  }

  /// A node that is up lacks a version of the scenario, and another node that is up holds it.
  struct Gap {
    Slot version = 0;
    NodeId node = 0;
  };

  /// Returns the first gap from `from` on, in the order of versions and then of nodes.
  std::optional<Gap> find_gap(Gap from) const;

  /// Who holds a version that is not released.
  const Bits& holders_of(Slot slot) const { return entries_[slot].held; }

  /// What versions carry, and which values nodes serve.
  State& state() { return state_; }
  const State& state() const { return state_; }
  State::Holds holding() const {
    return [this](Slot slot, NodeId node) { return holds(slot, node); };
  }

  /// How often the node was wiped.
  Life life(NodeId node) const { return lives_[node]; }

  /// The versions that had not settled at the last `commit_due`, in order of opening. Some may have settled
  /// since.
  const std::vector<Slot>& unsettled() const { return unsettled_; }

  /// When all required nodes first held the version, in time or not; kNever: never.
  Tick complete(Slot slot) const { return entries_[slot].complete; }

  /// What is known of a version. Once it has settled, only `close` adds to this: the coverage.
  const VersionRecord& record(Slot slot) const { return entries_[slot].record; }

  bool committed(Slot slot) const { return entries_[slot].record.committed != kNever; }
  bool settled(Slot slot) const { return entries_[slot].settled; }
  bool settled() const { return settled_ == entries_.size(); }  ///< all versions, except foreign ones
  Tick last_settled() const { return last_settled_; }           ///< when the last one settled; 0: none did
  Tick deadline(Slot slot) const { return entries_[slot].record.published + deadline_; }
  Version version(Slot slot) const { return entries_[slot].record.version; }
  NodeId holders(Slot slot) const { return entries_[slot].holders; }
  std::uint64_t in_flight(Slot slot) const { return entries_[slot].in_flight; }  ///< messages that tell it
  Slot opened() const { return static_cast<Slot>(entries_.size()); }
  const Messages& messages() const { return messages_; }  ///< so far
  std::uint64_t commits() const { return commits_; }

 private:
  static constexpr Fate kRefused = 0xFF;

  struct Entry {
    VersionRecord record;
    Bits held = {};            // empty once released
    Bits overtaken = {};       // nodes that lack it, but hold newer values of all its keys; may be empty
    Bits last_held = {};       // `held` at the release, if nodes may change afterwards
    Slot released_before = 0;  // how many versions were released before it
    NodeId holders = 0;
    NodeId lacking = 0;      // how many required nodes lack it
    Tick complete = kNever;  // when `lacking` was first 0
    std::uint64_t in_flight = 0;
    std::size_t place = 0;  // in `unreleased_`
    Misses misses = {};
    bool settled = false;
    bool meddled = false;
    bool unpublished = false;

    bool explains() const { return !settled && record.committed == kNever; }
    bool lacked_by(NodeId node) const {
      return !held.test(node) && (overtaken.empty() || !overtaken.test(node));
    }
  };

  bool is_up(NodeId node) const { return up_ == nodes_ || !down_.test(node); }
  bool must_hold(NodeId node) const { return required_ == Required::every_node || is_up(node); }
  NodeId required_nodes() const { return required_ == Required::every_node ? nodes_ : up_; }
  Slot released() const { return opened() - static_cast<Slot>(unreleased_.size()); }
  bool commit(Entry& entry, Tick at);
  void overtake(Slot slot, NodeId node, Tick at);
  std::uint64_t lacked(NodeId node) const;
  NodeId lacking_nodes(const Entry& entry) const;
  double coverage(const Entry& entry) const;
  void land(std::span<const Slot> told, std::uint64_t messages);
  void miss(Entry& entry, const Batch& batch);
  void came_in_vain(std::span<const Slot> told, NodeId to);
  void explain(Entry& entry) const;
  void note_absent_nodes(Entry& entry) const;
  void count_shortfalls(const Entry& entry);
  bool still_holds(const Entry& entry, NodeId node) const;
  Event event_of(Event::Kind kind, Tick at, std::span<const Slot> told) const;
  void tell_sent(const Batch& batch, std::span<const Slot> told) const;

  NodeId nodes_;
  Required required_;
  Duration deadline_;
  NodeId up_;
  Bits down_;
  std::vector<Entry> entries_;               // by slot
  std::unordered_map<Version, Slot> slots_;  // looked up only, never iterated
  std::vector<Slot> unsettled_;              // also versions that settled since commit_due
  std::vector<Slot> unreleased_;             // versions that are not released, in any order
  std::vector<Slot> overtaken_;              // versions that an overtaking has completed in this instant
  Sparse<Life> lives_;
  Sparse<Slot> released_at_wipe_;  // how many versions were released when the node was last wiped
  Downtimes downtimes_{nodes_};
  Shortfalls restarted_;
  Tick last_settled_ = 0;
  std::size_t settled_ = 0;  // how many are settled or foreign
  Messages messages_;
  std::uint64_t commits_ = 0;
  RecoveryMeter recovery_;
  State state_;
  Digest learned_;
  EventSink* events_ = nullptr;
};

}  // namespace hearsay::metrics
