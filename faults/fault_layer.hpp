#pragma once

// The fault layer: all faults of a scenario, in file order, and how often each has hit. The engine passes
// each batch of messages to `apply`, and calls `act` when a fault on nodes is due.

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
  /// Set `nodes_differ` if nodes differ even without these faults, for example in latency. `longest_delay_in`
  /// gives the last argument.
  FaultLayer(const std::vector<scenario::Fault>& faults, std::uint64_t seed, NodeId nodes,
             bool nodes_differ = false, Duration longest_delay = 0);

  /// Applies every fault in turn to an addressed batch; each sees the messages that no earlier fault dropped.
  /// No window may open or close between the first and the last message. Returns whether a fault that delays
  /// hit any message.
  bool apply(MessageBatch& batch) { return apply(batch, 0); }

  /// Whether a fault cuts the link from one node to another. That counts as no hit. A fault that
  /// aims at a protocol or a port leaves the link open.
  bool cuts(NodeId from, NodeId to, Tick at) { return cuts(from, to, at, false); }

  /// The same for faults under which a send fails.
  bool fails_send(NodeId from, NodeId to, Tick at) { return cuts(from, to, at, true); }

  /// When the last cut between two nodes, in either direction, began and ends. It began at `at` or before.
  /// Both are kNever if there was none. Faults with a limit, or that aim at a protocol, do not count.
  std::pair<Tick, Tick> last_cut(NodeId one, NodeId other, Tick at);

  /// Returns the next batch of copies that faults created, or null if none is left. The later faults have
  /// already seen the copies. Valid until the next call.
  MessageBatch* next_copies();

  /// `holds` says whether a node holds a version. Some faults must know this.
  void set_holds_function(std::function<bool(VersionIndex, NodeId)> holds) {
    effects_.set_holds_function(std::move(holds));
  }

  /// A version entered, or settled. Some faults must know this.
  void on_version_opened(VersionIndex index, Version version) { effects_.on_version_opened(index, version); }
  void on_version_settled(VersionIndex index) { effects_.on_version_settled(index); }

  /// The messages that faults hold. Their sender asks here which of them may go.
  MessageBuffer& holds() { return effects_.holds(); }
  const MessageBuffer& holds() const { return effects_.holds(); }

  /// Whether a fault on messages that is open at `at` remembers them: see MessageFault::remembers.
  bool remembers(Tick at);

  /// Whether any fault on messages may ever remember them.
  bool may_remember() const;

  /// The first instant after `at` at which the window of a fault on messages opens or closes.
  Tick open_until(Tick at);

  /// The index of the last fault that hit a message.
  std::size_t last_to_hit() const { return last_to_hit_; }

  /// The fault that calls NodeControl now, in `act`; else kNoFault.
  FaultId acting_fault() const { return acting_; }

  /// The next instant at which a fault acts on nodes; kNever: none does any more.
  Tick next_action() const;

  /// The next instant after `at` at which the window of a fault opens or closes; kNever: none does.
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

  /// Returns the lasting faults whose windows are open at `at`.
  std::set<FaultId> lasting_at(Tick at) const;

  /// Whether a fault may still take nodes down.
  bool may_kill() const;

  /// Lets node faults do what is due at `now` or before: first they heal, then they act. An action counts as
  /// a hit if some version is `unsettled`.
  void act(Tick now, NodeControl& control, bool unsettled);

  /// Takes the node out of each fault that pauses it now.
  void end_pauses(NodeId node, NodeControl& control) {
    for (const NodeRule& rule : node_rules_) rule.fault->end_pause(node, control);
  }

  /// Call this when nodes may have changed by themselves. See NodeFault::observe_nodes.
  void observe_nodes(Tick now, const NodeControl& control);

  /// Call this when a version enters. Each node that a fault still affects now counts as a hit, if it did not
  /// yet.
  void count_pending_hits();

  /// Replaces all faults by `faults`. Unchanged faults go on. The effects of removed or changed faults on
  /// nodes are undone. A new fault does nothing to nodes before `since`. The hits of removed faults
  /// remain. Returns the index of each fault that was open at `since` and no longer is. If the run
  /// would have more faults than a FaultId can number, changes nothing and throws InputError, which names the
  /// first fault that does not fit.
  std::vector<std::size_t> replace(const std::vector<scenario::Fault>& faults, Tick since,
                                   NodeControl& control);

  /// A fault that waited for its cue has got it. `rule` has its name, but fixed times and nodes. Its earlier
  /// openings go on.
  void open(const scenario::Fault& rule, std::uint64_t opening);

  /// Returns the hits of all faults, in file order. The run ended at `end`.
  std::vector<metrics::FaultHits> hits(Tick end) const;

 private:
  bool cuts(NodeId from, NodeId to, Tick at, bool with_error);
  struct NodeRule {
    std::unique_ptr<NodeFault> fault;
    std::size_t index;            // its index in `hits_`
    std::uint64_t uncounted = 0;  // how many nodes it acted on while all versions were settled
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
  std::vector<MessageRule> message_rules_;  // without rules that are off
  std::vector<NodeRule> node_rules_;
  std::vector<metrics::FaultHits> hits_;  // by rule index; message rules in force keep their own counts
  std::vector<Tick> opens_;               // when each fault first opens
  // Between these two instants, no window opens or closes, and only the rules in `open_` are open. So no
  // other rule sees messages, however many there are.
  Tick open_from_ = kNever;
  Tick open_until_ = 0;
  std::vector<OpenRule> open_;
  std::size_t last_to_hit_ = 0;
  FaultId acting_ = kNoFault;
  Effects effects_;
  MessageBatch probe_;
};

}  // namespace hearsay::faults
