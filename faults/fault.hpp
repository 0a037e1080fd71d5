#pragma once

// The interfaces that a kind of fault implements. A fault only decides what happens. The code that runs the
// nodes carries the decision out. See README.md for an overview.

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
  RandomKey key;  ///< The key of all random draws of this fault, derived from the seed and the fault's name.
  NodeId nodes;
  std::uint64_t seed;
  Tick since = 0;              ///< The fault does nothing to nodes before this time.
  Duration longest_delay = 0;  ///< The most that latency and all delays add up to: see `longest_delay_in`.
};

/// Returns the context of `rule` in the run with this seed.
inline Context context_of(const scenario::Fault& rule, std::uint64_t seed, NodeId nodes, Tick since = 0) {
  return {rule, RandomKey(seed, "fault " + rule.name), nodes, seed, since};
}

/// A fault that acts on messages when they are sent.
class MessageFault {
 public:
  virtual ~MessageFault() = default;

  /// Acts on the eligible messages, and returns how many were hit. A message is eligible if it is not dropped
  /// yet, matches the fault's selectors, and is sent while the fault's window is open.
  ///
  /// To drop a message, set its `dropped_by` to `id`. A fault may also add to a message's delay, set a flag
  /// such as `kCorrupted` on it, or copy it with `effects`.
  virtual std::uint64_t apply(MessageBatch& batch, MessageMask eligible, FaultId id, Effects& effects) = 0;

  /// Whether the fault is configured to do nothing.
  virtual bool is_off() const { return false; }

  /// Whether the fault delays messages.
  virtual bool delays() const { return false; }

  /// Whether the fault drops everything on the links that it hits, including responses.
  virtual bool cuts_links() const { return false; }

  /// Whether a send on a link that this fault cuts also returns an error to the sender.
  virtual bool fails_sends() const { return false; }

  /// Whether the fault is stateful: its decision on a message depends on earlier messages. If so, messages
  /// must be passed in order of time, simultaneous ones in a deterministic order, and each batch must have a
  /// single sender.
  virtual bool remembers() const { return false; }

  /// Called instead of `apply` once the fault's `limit` is used up, so that a stateful fault still sees the
  /// messages. Must not hit any message.
  virtual void pass_through(MessageBatch& /*batch*/, MessageMask /*eligible*/, Effects& /*effects*/) {}

  /// Clears `eligible` for messages that do not meet the fault's further conditions, beyond its window and
  /// selectors. `opening` is the number of the window's current opening, from 0.
  virtual void narrow(const MessageBatch& /*batch*/, std::uint64_t /*opening*/, const Effects& /*effects*/,
                      std::span<std::uint8_t> /*eligible*/) {}

  /// The configured probability that an eligible message is hit, or nothing if there is no constant one.
  virtual std::optional<double> chance() const { return {}; }

  /// Whether each eligible message is hit with probability `chance`, independently of the others. The number
  /// of hits is then binomially distributed, and results are checked against that distribution.
  virtual bool is_independent() const { return false; }
};

/// A fault that acts on nodes. It schedules itself: `next` says when to call `heal` and `act`.
class NodeFault {
 public:
  virtual ~NodeFault() = default;

  /// The next time at which the fault acts or heals, or `kNever` if it has nothing scheduled.
  virtual Tick next() const = 0;

  /// Undoes the effects that end at `now` or before, or all effects if `now` is `kNever`. At each instant,
  /// `heal` is called before `act`.
  virtual void heal(Tick /*now*/, NodeControl& /*control*/) {}

  /// Starts the effects that are due at `now` or before. Returns the number of nodes that the fault acted on.
  virtual std::uint64_t act(Tick now, NodeControl& control) = 0;

  /// Lets the fault check for a state that it waits for, such as a node having exited or being up. This may
  /// change `next`.
  virtual void observe_nodes(Tick /*now*/, const NodeControl& /*control*/) {}

  /// Resumes a node early, if this fault has paused it.
  virtual void end_pause(NodeId /*node*/, NodeControl& /*control*/) {}

  /// How many nodes the fault affects now.
  virtual std::uint64_t count_affected() const { return 0; }

  /// Whether the fault may still take nodes down.
  virtual bool kills() const { return false; }

  /// Whether the fault is configured to do nothing.
  virtual bool is_off() const { return false; }

  /// Whether the fault makes the versions of a run statistically dependent on each other, for example because
  /// they queue at the same slow node. Choosing nodes at random can also have that effect, but need not be
  /// reported here: `FaultLayer` detects it.
  virtual bool is_shared() const { return false; }

  /// Returns the nodes that the fault has hit since the last call.
  std::vector<NodeId> take_victims() { return std::exchange(victims_, {}); }

 protected:
  void note_victim(NodeId node) { victims_.push_back(node); }

 private:
  std::vector<NodeId> victims_;
};

/// The greatest value of a random duration.
struct LongestDuration {
  Duration duration = 0;
  /// Whether the user gave an upper bound. If not, `duration` is only the largest value that can be drawn.
  bool bounded = true;

  static LongestDuration of(const DurationModel& model) {
    return {RandomDuration(model).max(), model.high != kNever};
  }
};

/// The traffic that a kind of message fault hits if the nodes are servers.
enum class TargetTraffic : std::uint8_t {
  packets,      ///< Datagrams, and all TCP packets.
  messages,     ///< Like `packets`, but whole HTTP/1 requests if the rule's key `protocol` selects HTTP.
  connections,  ///< HTTP/1 requests, and the packets of other TCP connections that have a payload.
  datagrams,
  tcp,       ///< All TCP packets.
  requests,  ///< HTTP/1 requests.
};

/// The templates that describe a rule: see `Kind::instruction` and `Kind::narration`.
struct Templates {
  std::string instruction;
  std::string narration;
};

using scenario::Effect;

/// A kind of fault, such as `drop`: its parameters, its factory, and what the search and the reports need to
/// know about it. Exactly one of `on_messages` and `on_nodes` is set.
struct Kind {
  /// What the scenario reader needs: the name, the parameters, their validation, and the effect.
  scenario::FaultKind known;
  /// The generators with which a search draws random faults of this kind.
  std::vector<FaultGenerator> generators = {};
  /// The key of the duration that is shortened when a failing run is shrunk, to make the fault milder. Empty
  /// if there is none.
  std::string_view length_key = "for";
  /// Pairs of a parameter and a value that make the fault milder or simpler. Each pair is tried when a
  /// failing run is shrunk.
  std::vector<std::pair<std::string_view, scenario::Value>> milder = {};

  /// For control runs: returns a variant of the rule that gives no reason to tolerate a finding. For example,
  /// a killed node keeps its data and its address. If null, a control run removes the fault instead.
  scenario::Fault (*without_tolerance)(scenario::Fault rule) = nullptr;

  /// Returns how long a rule still has an effect after the duration in `length_key` has passed, in a cluster
  /// of `nodes` nodes. Null if the effect ends with that duration.
  Duration (*extra_duration)(const scenario::Fault& rule, NodeId nodes) = nullptr;
  /// Returns the longest delay that a rule adds to a message. Null if the kind delays no messages.
  LongestDuration (*longest_delay)(const scenario::Fault& rule) = nullptr;
  /// The keys that determine `longest_delay`. An error about it points to the first one that the file sets.
  std::vector<std::string_view> delay_keys = {};
  TargetTraffic target = TargetTraffic::packets;

  /// Returns the traffic that one rule hits. Null if that is always `target`.
  TargetTraffic (*target_of)(const scenario::Fault& rule) = nullptr;
  /// Returns how a rule takes nodes down. Null if the kind takes no nodes down.
  Takedown::Mode (*takes_down)(const scenario::Fault& rule) = nullptr;
  /// Returns the conflicts between a rule and the rest of the scenario. Null if the kind can have none.
  std::vector<scenario::ParameterConflict> (*misfits)(const scenario::Fault& rule,
                                                      const scenario::Scenario& scenario) = nullptr;
  /// The explanation in the error for a scenario whose nodes do not support this kind, such as "other nodes
  /// look up no names". `known.declaration.worlds` lists the supported nodes. May be empty.
  std::string_view why_unsupported = {};
  /// Whether the fault stops some node, link or DNS name from working at all while it lasts.
  bool blocks = false;
  /// A template that describes a rule as an instruction for a bug report, such as "Pause {nodes}".
  /// `FaultWording::in` replaces each {name} by the value of that parameter. It also knows a few placeholders
  /// that are not parameters, such as {signal}.
  std::string_view instruction = {};
  /// A template like `instruction`, but for a sentence in a timeline. {is} stands for "is" or "are". Empty if
  /// the timeline shows the events of the affected nodes instead.
  std::string_view narration = {};

  /// Returns the two templates for one rule. Null if they are always `instruction` and `narration`.
  Templates (*templates_of)(const scenario::Fault& rule) = nullptr;

  /// The keys that `templates_of` puts into words without a placeholder.
  std::vector<std::string> implied_keys = {};
  std::unique_ptr<MessageFault> (*on_messages)(const Context& context) = nullptr;
  std::unique_ptr<NodeFault> (*on_nodes)(const Context& context) = nullptr;
};

/// The usual factory for `on_messages` or `on_nodes`, as in `new_fault<Drop>`.
template <typename Concrete, typename Interface>
std::unique_ptr<Interface> new_fault(const Context& context) {
  return std::make_unique<Concrete>(context);
}

}  // namespace hearsay::faults
