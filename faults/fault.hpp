#pragma once

// The interfaces that a kind of fault implements. A fault decides, and the world carries the decision out.

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "base/message_batch.hpp"
#include "base/random.hpp"
#include "base/random_duration.hpp"
#include "base/time.hpp"
#include "faults/effects.hpp"
#include "faults/fault_generator.hpp"
#include "faults/node_control.hpp"
#include "scenario/reader.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::faults {

/// The arguments for making a fault: its rule in the scenario, and facts about the run.
struct Context {
  const scenario::Fault& rule;
  RandomKey key;  ///< the key of all random draws of this fault, made from seed and name
  NodeId nodes;
  std::uint64_t seed;
  Tick since = 0;              ///< the fault does nothing to nodes before this instant
  Duration longest_delay = 0;  ///< See `longest_delay_in`.
};

/// The context of a rule in the run of `seed`.
inline Context context_of(const scenario::Fault& rule, std::uint64_t seed, NodeId nodes, Tick since = 0) {
  return {rule, RandomKey(seed, "fault " + rule.name), nodes, seed, since};
}

/// A fault that decides about messages.
class MessageFault {
 public:
  virtual ~MessageFault() = default;

  /// Acts on the eligible messages. A message is eligible if it is not dropped yet, matches the selectors,
  /// and is sent in the window. To drop a message, set its `dropped_by` to `id`. A fault may also add to a
  /// message's delay, mark the message, or copy it with `effects`. Returns how many messages were hit.
  virtual std::uint64_t apply(MessageBatch& batch, MessageMask eligible, FaultId id, Effects& effects) = 0;

  /// Whether the fault is configured to do nothing.
  virtual bool is_off() const { return false; }

  /// Whether the fault delays messages.
  virtual bool delays() const { return false; }

  /// Whether the fault drops everything on the links that it hits, even answers.
  virtual bool cuts_links() const { return false; }

  /// Whether, on such a link, the sender also gets an error.
  virtual bool fails_sends() const { return false; }

  /// Whether the decision on a message depends on earlier messages. Then messages must come in order of time,
  /// and those of one instant in the order of their identities. Each batch must come from one node.
  virtual bool remembers() const { return false; }

  /// Called instead of `apply` once the fault's limit is used up. Must not hit any message.
  virtual void pass_through(MessageBatch& /*batch*/, MessageMask /*eligible*/, Effects& /*effects*/) {}

  /// Clears `eligible` for messages that do not meet the fault's own conditions, beyond window and selectors.
  /// `opening`: how often the window had opened before.
  virtual void narrow(const MessageBatch& /*batch*/, std::uint64_t /*opening*/, const Effects& /*effects*/,
                      std::span<std::uint8_t> /*eligible*/) {}

  /// The configured chance that an eligible message is hit. Nothing: no chance decides it.
  virtual std::optional<double> chance() const { return {}; }

  /// Whether each eligible message is hit with that chance, independently of the others. The number of hits
  /// is then binomial, and results are checked against this.
  virtual bool is_independent() const { return false; }
};

/// A fault that acts on nodes at instants of its own.
class NodeFault {
 public:
  virtual ~NodeFault() = default;

  /// The next instant at which the fault acts or heals; kNever: none.
  virtual Tick next() const = 0;

  /// Undoes the effects that end at `now` or before; at kNever, all effects. In each instant, this comes
  /// before `act`.
  virtual void heal(Tick /*now*/, NodeControl& /*control*/) {}

  /// Starts the effects that are due at `now` or before. Returns the number of nodes that the fault acted on.
  virtual std::uint64_t act(Tick now, NodeControl& control) = 0;

  /// Lets the fault see what it waits for: that a node has left, or is up. This may change `next`.
  virtual void observe_nodes(Tick /*now*/, const NodeControl& /*control*/) {}

  /// Lets a node go on early, if the fault has paused it.
  virtual void end_pause(NodeId /*node*/, NodeControl& /*control*/) {}

  /// How many nodes the fault affects now.
  virtual std::uint64_t count_affected() const { return 0; }

  /// Whether the fault may still take nodes down.
  virtual bool kills() const { return false; }

  /// Whether the fault is configured to do nothing.
  virtual bool is_off() const { return false; }

  /// Whether the fault makes the versions of a run depend on each other. Its choice of nodes does not count.
  virtual bool is_shared() const { return false; }

  /// Returns the nodes that it has hit since the last call.
  std::vector<NodeId> take_victims() { return std::exchange(victims_, {}); }

 protected:
  void note_victim(NodeId node) { victims_.push_back(node); }

 private:
  std::vector<NodeId> victims_;
};

/// The greatest value of a random duration.
struct LongestDuration {
  Duration duration = 0;
  bool bounded = true;  ///< the user wrote a bound; false: only the random draw has one

  static LongestDuration of(const DurationModel& model) {
    return {RandomDuration(model).max(), model.high != kNever};
  }
};

/// What a fault on messages hits if nodes are servers.
enum class TargetTraffic : std::uint8_t {
  packets,      ///< datagrams, and all packets of TCP
  losses,       ///< the same, or whole requests of HTTP/1 if the fault asks for them
  connections,  ///< requests of HTTP/1, and other packets of TCP that carry bytes
  datagrams,
};

using scenario::Effect;

/// A kind of fault: its parameters and its factory. Exactly one of `on_messages` and `on_nodes` is set.
struct Kind {
  scenario::FaultKind known;
  /// The ways in which a search may draw it.
  std::vector<FaultGenerator> generators = {};
  /// The key of a time that makes the fault milder if it is shorter; empty: there is none.
  std::string_view length_key = "for";
  /// Values of parameters, each of which makes the fault milder or simpler. A minimizer tries them.
  std::vector<std::pair<std::string_view, scenario::Value>> milder = {};

  /// The same rule without what excuses a node, such as its loss of data. Null: only its absence gives none.
  scenario::Fault (*without_tolerance)(scenario::Fault rule) = nullptr;

  /// For how long after that length a rule still acts, in a cluster of this size; null: not at all.
  Duration (*outlasts)(const scenario::Fault& rule, NodeId nodes) = nullptr;
  /// How long a rule of this kind delays messages at most; null: it does not.
  LongestDuration (*longest_delay)(const scenario::Fault& rule) = nullptr;
  /// The keys that set this delay. Errors are placed at the first of them that is written.
  std::vector<std::string_view> delay_keys = {};
  TargetTraffic target = TargetTraffic::packets;
  /// How a rule of this kind takes nodes down; null: it does not.
  Takedown::Mode (*takes_down)(const scenario::Fault& rule) = nullptr;
  /// Finds what does not fit the rest of the scenario; null: there can be nothing.
  std::vector<scenario::ParameterConflict> (*misfits)(const scenario::Fault& rule,
                                                      const scenario::Scenario& scenario) = nullptr;
  /// Why it does not work in the worlds that its declaration lacks; may be empty.
  std::string_view why_not_elsewhere = {};
  /// While it lasts, it stops some node, link or name from working at all.
  bool blocks = false;
  /// Each kind says what a rule does, as an instruction for a report. {name} stands for a parameter, or for a
  /// word of `Wording::in`. Empty: the summary does.
  std::string_view instruction = {};
  /// The same as a sentence of a timeline; {is} stands for "is" or "are". Empty: the timeline tells what
  /// becomes of the nodes.
  std::string_view narration = {};
  std::unique_ptr<MessageFault> (*on_messages)(const Context& context) = nullptr;
  std::unique_ptr<NodeFault> (*on_nodes)(const Context& context) = nullptr;
};

/// The usual value of `on_messages` or `on_nodes`: `new_fault<Drop>`.
template <typename Concrete, typename Interface>
std::unique_ptr<Interface> new_fault(const Context& context) {
  return std::make_unique<Concrete>(context);
}

}  // namespace hearsay::faults
