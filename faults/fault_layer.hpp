#pragma once

// The fault layer: all faults of a scenario, in file order, and how often each has hit. The code that runs
// the nodes passes each batch of messages to `apply`, and calls `act` when a node fault is due.

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "faults/effects.hpp"
#include "faults/fault.hpp"
#include "faults/message_rule.hpp"
#include "faults/window.hpp"
#include "metrics/event.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::faults {

class FaultLayer {
 public:
  /// Set `nodes_differ` if the nodes are not interchangeable even without these faults, for example because
  /// their latencies differ. It then matters which nodes a fault picks at random, so the versions of a run do
  /// not count as independent samples. Pass the result of `longest_delay_in` as `longest_delay`.
  FaultLayer(const std::vector<scenario::Fault>& faults, std::uint64_t seed, NodeId nodes,
             bool nodes_differ = false, Duration longest_delay = 0);

  /// Applies each message fault in turn to a batch whose receivers are set. A fault sees only the messages
  /// that no earlier fault has dropped. No window may open or close between the first and the last message.
  /// Returns whether a fault that delays has hit any message.
  bool apply(MessageBatch& batch) { return apply(batch, 0); }

  /// Whether a fault cuts the link from `from` to `to` at `at`. The query does not count as a hit. A fault
  /// that is restricted to a protocol or a port does not cut the link.
  bool cuts(NodeId from, NodeId to, Tick at) { return cuts(from, to, at, false); }

  /// Like `cuts`, but considers only faults under which the sender gets an error.
  bool fails_send(NodeId from, NodeId to, Tick at) { return cuts(from, to, at, true); }

  /// Returns the start and the end of the latest cut between two nodes, in either direction, that started at
  /// `at` or before. Both are `kNever` if there was none. Ignores faults that have a `limit`, or that are
  /// restricted to some traffic.
  std::pair<Tick, Tick> last_cut(NodeId one, NodeId other, Tick at);

  /// Returns the next batch of message copies, which faults such as `duplicate` make, or null if none is
  /// left. The copies have already passed through all faults that follow the copying fault in file order. The
  /// batch is valid until the next call.
  MessageBatch* next_copies();

  /// Sets the function that says whether a node holds a version. The fault `stale` needs it.
  void set_holds_function(std::function<bool(VersionIndex, NodeId)> holds) {
    effects_.set_holds_function(std::move(holds));
  }

  /// These two record that a version has entered the run, or has settled. The fault `stale` needs them.
  void on_version_opened(VersionIndex index, Version version) { effects_.on_version_opened(index, version); }
  void on_version_settled(VersionIndex index) { effects_.on_version_settled(index); }

  /// The messages that faults hold back. The caller must poll this buffer for released messages.
  MessageBuffer& holds() { return effects_.holds(); }
  const MessageBuffer& holds() const { return effects_.holds(); }

  /// Whether a stateful message fault is open at `at`: see `MessageFault::remembers`.
  bool remembers(Tick at);

  /// Whether any message fault is stateful, regardless of its window.
  bool may_remember() const;

  /// The first instant after `at` at which the window of a fault on messages opens or closes.
  Tick open_until(Tick at);

  /// The index of the last fault that hit a message.
  std::size_t last_to_hit() const { return last_to_hit_; }

  /// The fault whose `NodeFault::act` is running now, or `kNoFault`.
  FaultId acting_fault() const { return acting_; }

  /// The next time at which a node fault acts or heals, or `kNever` if none is scheduled.
  Tick next_action() const;

  /// The next time after `at` at which the window of a fault opens or closes, or `kNever`.
  Tick next_window(Tick at) const;

  /// Calls `each` with an event for each fault whose window opens or closes at `at`. Openings that follow
  /// each other without a gap count as one.
  template <typename Each>
  void for_each_window_change(Tick at, Each each) const {
    for (const scenario::Fault& fault : in_force_) {
      const Window window(fault.window);
      const std::size_t index = index_of(fault.name);
      const bool opens = window.opening(at).has_value();
      if (hits_[index].off || opens == window.opening(at - 1).has_value()) continue;
      each(metrics::Event{.at = at,
                          .kind = opens ? metrics::Event::Kind::open : metrics::Event::Kind::close,
                          .fault = static_cast<FaultId>(index + 1)});
    }
  }

  /// Returns the faults whose windows are open at `at`, and that have an effect throughout their window, like
  /// `pause` (see `is_lasting`).
  std::set<FaultId> lasting_at(Tick at) const;

  /// Whether a fault may still take nodes down.
  bool may_kill() const;

  /// Runs what the node faults have due at `now` or before: first `NodeFault::heal` of every fault, then
  /// `NodeFault::act`. `unsettled` says whether some version is unsettled. Only then does acting on a node
  /// count as a hit, since only then can it affect a version. See also `count_pending_hits`.
  void act(Tick now, NodeControl& control, bool unsettled);

  /// Ends the pause of `node` in every fault that pauses it now.
  void end_pauses(NodeId node, NodeControl& control) {
    for (const NodeRule& rule : node_rules_) rule.fault->end_pause(node, control);
  }

  /// Call this when the state of a node may have changed without a fault, for example because its process has
  /// exited. See `NodeFault::observe_nodes`.
  void observe_nodes(Tick now, const NodeControl& control);

  /// Call this when a version is published. If a fault acted on nodes while all versions were settled, `act`
  /// counted no hit. This counts one hit for each such node that the fault still affects.
  void count_pending_hits();

  /// Replaces all faults by `faults`. Unchanged faults keep their state. The effects of removed or changed
  /// faults on nodes are undone, but their hit counts remain. A new fault does nothing to nodes before
  /// `since`.
  ///
  /// Returns the index of each fault that was open at `since` and no longer is. If the run would have more
  /// faults than a `FaultId` can number, changes nothing and throws `InputError`, which names the first fault
  /// that does not fit.
  std::vector<std::size_t> replace(const std::vector<scenario::Fault>& faults, Tick since,
                                   NodeControl& control);

  /// Opens a fault that was waiting for something to happen in the run, such as a log line (see
  /// `scenario::has_trigger`). `rule` has the name of that fault, but concrete times and nodes. `opening` is
  /// how often the fault has opened before. Its earlier openings continue.
  void open(const scenario::Fault& rule, std::uint64_t opening);

  /// Returns the hits of all faults, in file order. The run ended at `end`.
  std::vector<metrics::FaultHits> hits(Tick end) const;

 private:
  bool cuts(NodeId from, NodeId to, Tick at, bool with_error);
  struct NodeRule {
    std::unique_ptr<NodeFault> fault;
    std::size_t index;            // The fault's index in `hits_`.
    std::uint64_t uncounted = 0;  // How many nodes the fault acted on while all versions were settled.
  };

  struct OpenRule {
    MessageRule* rule;
    std::uint64_t opening;
  };

  void add(const scenario::Fault& rule, Tick since, std::uint64_t opening = 0);
  std::size_t index_of(const std::string& name) const;
  void refuse_too_many_faults(const std::vector<scenario::Fault>& faults) const;
  bool is_in_force(const scenario::Fault& rule) const;
  std::vector<std::size_t> open_at(Tick at) const;
  void update_order();
  bool apply(MessageBatch& batch, std::size_t first_position);
  void find_open(Tick at);

  std::uint64_t seed_;
  NodeId nodes_;
  Duration longest_delay_;
  std::vector<scenario::Fault> in_force_;
  std::vector<MessageRule> message_rules_;  // Excludes the rules that are configured to do nothing.
  std::vector<NodeRule> node_rules_;
  // The hit counts, by rule index. Each rule in `message_rules_` keeps its own counts while it is in force,
  // and the function `hits` adds them to these.
  std::vector<metrics::FaultHits> hits_;
  std::vector<Tick> opens_;  // By rule index: when the fault first opens.
  // A cache: from `open_from_` until just before `open_until_`, exactly the rules in `open_` are open. So
  // closed rules cost no time per message, however many there are.
  Tick open_from_ = kNever;
  Tick open_until_ = 0;
  std::vector<OpenRule> open_;
  std::size_t last_to_hit_ = 0;
  FaultId acting_ = kNoFault;
  Effects effects_;
  MessageBatch probe_;
};

}  // namespace hearsay::faults
