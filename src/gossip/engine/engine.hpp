#pragma once

// The engine runs the built-in nodes as a discrete-event simulation: it knows which events are due next, and
// what each event causes. It has no clock and no socket. A world (src/sim or src/http_nodes) takes the due
// events, and passes them back when they happen. src/sim/simulation.cpp is a whole world in a few lines.
//
// Read message.cpp first: it follows a message from its sender to its receiver. See ../README.md for the
// terms.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/message_batch.hpp"
#include "base/random.hpp"
#include "base/sparse.hpp"
#include "faults/node_control.hpp"
#include "gossip/engine/event.hpp"
#include "gossip/engine/finish.hpp"
#include "gossip/engine/held_versions.hpp"
#include "gossip/engine/hop_slack.hpp"
#include "gossip/engine/inbox.hpp"
#include "gossip/engine/network.hpp"
#include "gossip/engine/nodes.hpp"
#include "gossip/engine/observer.hpp"
#include "gossip/engine/payloads.hpp"
#include "gossip/engine/peers.hpp"
#include "gossip/engine/queue.hpp"
#include "gossip/engine/timers.hpp"
#include "gossip/protocol/protocol.hpp"
#include "metrics/commit_counter.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::engine {

class Engine final : private faults::NodeControl {
 public:
  /// `scenario` and `observer` must outlive the engine. If `protocol` is null, the engine runs the protocol
  /// that the scenario names.
  Engine(const scenario::Scenario& scenario, const WorldTraits& world, Observer& observer,
         std::unique_ptr<protocol::Protocol> protocol = {});

  /// Removes and returns all events of the next instant, or none if that instant is after `last`. They are
  /// valid until the next call.
  std::span<Event> take_due(Tick last) { return queue_.take(last); }

  /// Nothing is due before this instant.
  Tick next_due() const { return queue_.next(); }

  /// Processes the events in `due` at the time `now`. May reorder `due`.
  void apply_events(Tick now, std::span<Event> due);

  /// Whether all versions are published, and each is committed or lost. If the scenario expects recovery or
  /// convergence, the faults must also have healed, and the cluster must have recovered or converged, or be
  /// unable to. After `start_repair`, returns whether the nodes have caught up.
  bool is_done() const {
    if (measured_) return !gap_;
    return published_ == scenario_.publish.versions && commit_counter_.are_all_settled() &&
           healed_at_ == kNever && !may_recover() && !may_converge();
  }

  /// Call this when `is_done`. Starts the repair phase, in which the run continues after the measurement so
  /// that nodes can get the versions that they are missing (see repair.cpp). Returns false if the run has no
  /// such phase.
  bool start_repair();

  /// The time of the most recent events.
  Tick now() const { return now_; }

  /// The time at which the run ends at the latest.
  Tick end() const { return end_; }

  /// How far the run has come.
  Progress progress() const { return progress_of(commit_counter_, now_, end_); }

  /// How many versions were published on schedule, without `publish_now`.
  std::uint64_t published() const { return published_; }

  /// Ends the run and returns what was measured.
  metrics::Outcome finish(bool interrupted);

  // ---- For a world with sockets.

  /// A node's response to the message that it has handled last.
  struct Reply {
    bool known = false;        ///< Whether the node already held all versions in the message.
    bool is_delivered = true;  ///< False if a fault drops the response.
    protocol::Payload payload = {};
    /// The response event, if the sender waits for one. Pass it to `receive_response`.
    std::optional<Event> answer = {};
  };
  const Reply& reply() const { return reply_; }

  /// Lets a node handle a request that has arrived on its socket. The node acts on the received `body`, even
  /// if that differs from what was sent. An empty `body` means that the request was invalid, and the node
  /// rejects it. Afterwards, `reply` has the response.
  ///
  /// `transfer_time` is the real time that the transfer took. It is subtracted from the timers and latencies
  /// that follow, so that the machine's delays do not add up over several hops.
  void receive_request(Tick now, Event request, std::optional<protocol::Payload> body,
                       Duration transfer_time = 0);

  /// Call this when the sender of `request` has read the response from its socket. The sender acts on `body`
  /// when `answer` is due. Set `answer.cut` if no response came.
  void receive_response(Tick now, const Event& request, Event answer, std::optional<protocol::Payload> body);

  /// What happened to a node during the most recent events. `attention` means that the node became paused or
  /// slow, or stopped being so.
  struct NodeChange {
    enum class Type { down, up, attention } what;
    NodeId node;
  };
  std::span<const NodeChange> changes() const { return changes_; }

  /// Returns `payload` as the body of a message.
  std::string encode_body(const protocol::Payload& payload) const;

  /// Frees the content of a message whose connection is cut by a fault. The world calls this after it has
  /// started the request, and must not pass such a message to `apply_events`.
  void free_message(const Event& message) { payloads_.drop(message.content); }

  /// Whether the effect of a timer may depend on the messages that its node has received before it.
  bool timers_depend_on_messages() const { return protocol_->uses_responses; }

  /// Records that no client has written this version: it first appeared in a peer's message, for example
  /// because it was altered in transit. See `CommitCounter::mark_unpublished`.
  void mark_unpublished(VersionIndex version) { commit_counter_.mark_unpublished(version); }

  const NodeStates& nodes() const { return nodes_; }
  const PayloadTable& payloads() const { return payloads_; }
  const metrics::CommitCounter& commit_counter() const { return commit_counter_; }

  /// Counts the messages in flight that the engine stores, not those that the world is transferring. This
  /// removes them from the queues, so call it only at the end of the run.
  std::uint64_t count_queued_messages();

  // ---- For external clients, and for users of the control interface.

  /// Adds a version that the scenario has not published, even if another version has the same number. Returns
  /// nothing if the run has reached its limit of versions or bytes.
  std::optional<VersionIndex> open_foreign(Version version, Tick now,
                                           std::shared_ptr<const Write> write = {});

  /// Writes an external client's key and value at a node that is up. Returns the new version that carries
  /// them, or nothing if the run has reached its limit of versions or bytes.
  std::optional<Version> write_outside(Tick now, NodeId node, Entry entry);

  /// Lets a node handle a message of an external client. Afterwards, `reply` has the response.
  void receive_external(Tick now, NodeId node, const protocol::Payload& said);

  /// Counts one request of an external client.
  void count_external_request() { commit_counter_.record_external_request(); }

  /// Lets a user act on nodes: calls `act` at `now`.
  void control(Tick now, const std::function<void(faults::NodeControl&)>& act);

  /// Resumes a node at a user's request, whether a user or a fault has paused it.
  void end_pauses(Tick now, NodeId node);

  /// Replaces the faults at a user's request: see `faults::FaultLayer::replace`.
  void replace_faults(Tick now, const std::vector<scenario::Fault>& faults, Tick since);

  /// Makes the initiator publish one more version now. Returns nothing if the run has `kMaxVersions`
  /// versions.
  std::optional<Version> publish_now(Tick now);

  /// What each fault has hit so far.
  std::vector<metrics::FaultHits> fault_hits() const { return network_.faults().hits(now_); }

 private:
  /// The event that makes a node act. The node's random numbers are derived from these fields, except for
  /// `at`.
  struct Cause {
    NodeId node;
    Tick at;                                      // When the action was due.
    VersionIndex version = protocol::kNoVersion;  // The version that was learned, or the timer's version.
    Round round = 0;                              // The timer's round.
    std::uint32_t name = 0;  // The random id of the message or response that the node has received, if any.
  };
  /// A version that has reached a node that did not hold it. The node learns it at the end of the instant.
  struct VersionDelivery {
    VersionIndex version;
    NodeId node;
    NodeId from;  // The sender of the message.
    Tick left;    // When the message was sent.

    friend auto operator<=>(const VersionDelivery&, const VersionDelivery&) = default;
  };
  class ActingNode;

  // message.cpp: sending, delivering and responding to messages.
  void start_batch(const Cause& cause, ContentId what, std::uint32_t fanout);
  Version version_of(const Cause& cause) const;
  void apply_network(const Event* request = nullptr);
  void record_sent(const MessageBatch& batch);
  void enqueue(MessageBatch& batch, const Event* request = nullptr);
  Tick due_after(Duration delay) const { return now_ + std::max<Duration>(delay - transfer_time_, 0); }
  Event& add_message(Tick due, bool is_response);
  void enqueue_released(MessageBatch& held);
  void arrive(const Event& message);
  void handle_message(const Event& message);
  void end_attempt(const Event& message, bool fails);
  void on_response_ended(ContentId answer);
  void read(const Event& message);
  void answer(const Event& message);
  void acknowledge(const Event& request, ContentId what);
  void learn(const VersionDelivery& delivery);
  void handle_response(const Event& answer);

  // receive.cpp: requests and responses that were read from sockets.
  void replace_content(Event& message, ContentId received);

  // repair.cpp: the repair phase, in which nodes get their missing versions after the measurement.
  void find_next_gap();
  metrics::Outcome with_repairs(const metrics::Outcome& repaired);

  // publish.cpp: how versions enter the run.
  static std::vector<NodeId> writers_of(const scenario::Scenario& scenario);
  void publish(const Event& due);
  void publish_next(Tick due);
  void send_to_cluster(VersionIndex version, Tick due, Round number);
  void fail_attempt(VersionIndex version);
  VersionIndex open(Version version, Tick due, std::shared_ptr<const Write> write = {});
  bool has_space() const;
  void write_next(Version version, Tick due);
  VersionIndex write(Version version, NodeId node, std::vector<Entry> entries, Tick due);

  // engine.cpp: the phases of an instant, timers, and settling versions.
  void finish_instant();
  void apply_faults(Tick due);
  void finish_node_changes(Tick due);
  void schedule_faults();
  void sort_events(std::span<Event> events);
  void fire_timers();
  void schedule_timer(const Event& timer);
  void fire_timer(const Event& timer);
  bool may_recover() const;
  bool may_converge() const;
  bool can_settle(VersionIndex version);
  void pass_deadline(VersionIndex version);
  Tick last_commit_time(VersionIndex version);
  bool may_settle_versions() const { return !settle_candidates_.empty() || !commit_counter_.state().empty(); }
  void settle_versions();
  metrics::Outcome close(metrics::CommitCounter& commit_counter, bool interrupted) const;

  // node_faults.cpp: what faults do to nodes.
  bool is_up(NodeId node) const override { return nodes_.is_up(node); }
  std::uint32_t downs(NodeId node) const override { return downs_[node]; }
  bool kill(NodeId node, bool wipe) override;
  bool restart(NodeId node) override;
  void pause(NodeId node) override;
  void resume(NodeId node) override;
  void slow(NodeId node, faults::Slowdown& by) override;
  void unslow(NodeId node, faults::Slowdown& by) override;
  void skew(NodeId node, double factor) override;
  void unskew(NodeId node, double factor) override;
  void start(NodeId node);
  void update_serving(NodeId node);
  void on_attention_changed(NodeId node);
  void reschedule_skewed_timers();

  /// Passes an event to `events_`. `commit_counter_` passes on its own events, so use this only for others.
  void emit(const metrics::Event& event) const {
    if (events_ != nullptr) events_->happened(event);
  }

  const scenario::Scenario& scenario_;
  Observer& observer_;
  metrics::EventSink* events_;  // Null if the observer does not want events.
  bool has_sockets_;
  EventQueue queue_;
  Tick now_ = 0;
  Tick end_;
  Tick next_faults_at_ = kNever;  // When the next `Event::Kind::faults` event is due.
  // With sockets, the end of the current instant (`finish_instant`) is postponed until this time, so that a
  // resumed node first gets its waiting messages: see `resume`. `kNever` if it is not postponed.
  Tick open_until_ = kNever;
  Tick faults_applied_at_ = -1;  // When the last `Event::Kind::faults` event was due.

  std::unique_ptr<protocol::Protocol> protocol_;
  // Whether nodes have set timers that belong to no version (`kNoVersion`), such as those for periodic state
  // exchanges. If so, they may exchange any version at any time.
  bool has_node_timers_ = false;
  NodeStates nodes_;
  SparseNodeMap<std::uint32_t> downs_;  // How often each node went down.
  SparseNodeMap<Tick> down_at_;         // When each node last went down.
  Inbox<Event> inbox_;                  // The messages that wait at paused or slow nodes.
  std::unordered_map<NodeId, std::vector<Event>> paused_timers_;
  std::vector<NodeId> skewed_;  // The nodes whose clocks changed speed in this instant.
  // Restarted nodes that are also in `skewed_`. The protocol starts on them only after
  // `reschedule_skewed_timers` has moved the old timers, so that their new timers are not moved.
  std::set<NodeId> late_starts_;
  TimerCounts timers_;
  PublishAttempts attempts_;

  PeerSelector peers_;
  Network network_;
  PayloadTable payloads_;
  metrics::CommitCounter commit_counter_;
  HeldVersions held_versions_;
  // Bounds the time that real transfers add to commit latencies. Only set if `WorldTraits::slack` is not 0.
  std::optional<HopSlack> slack_;
  std::optional<metrics::Outcome> measured_;  // The outcome at `start_repair`.
  // The missing version that the repair phase currently waits for.
  std::optional<metrics::CommitCounter::Gap> gap_;
  // When all faults have healed (see `heal_time_of`). Reset to `kNever` once that time has been reached.
  Tick healed_at_;

  std::uint64_t published_ = 0;
  Version last_version_ = 0;  // The number of the version that was published last.
  // The indices of the versions whose number is not the previous version's number plus 1, ascending.
  std::vector<VersionIndex> number_gaps_;
  std::vector<NodeId> writers_;  // The nodes that write versions. Empty if the initiator publishes them.
  // Whether a user has changed the run. That affects all versions, so they are not independent samples.
  bool controlled_ = false;
  RandomKey message_id_key_;
  RandomKey protocol_random_key_;
  RandomKey rounds_;
  RandomKey draws_of_writes_;
  MessageBatch batch_;
  Reply reply_;
  Duration transfer_time_ = 0;  // The real transfer time of the request that is being handled.
  // Whether `receive_request` is running. A response then goes into `reply_`, not the queue.
  bool is_in_request_ = false;
  std::vector<NodeChange> changes_;
  // This list and the ones below collect the work of the current instant.
  std::vector<VersionDelivery> deliveries_;
  std::size_t deliveries_before_ = 0;  // The size of `deliveries_` before the current message was read.
  std::vector<Event> received_responses_;
  std::vector<Event> due_timers_;
  std::vector<Event> publishing_;
  // The versions that may be able to settle at the end of this instant.
  std::vector<VersionIndex> settle_candidates_;
};

/// The node that the protocol acts on during one call.
class Engine::ActingNode final : public protocol::Node {
 public:
  ActingNode(Engine& engine, const Cause& cause) : engine_(engine), cause_(cause) {}

  NodeId id() const override { return cause_.node; }
  NodeId nodes() const override { return engine_.scenario_.cluster.nodes; }
  Versions held() const override { return engine_.held_versions_.held(cause_.node); }
  Versions noted() const override { return engine_.held_versions_.noted(cause_.node); }
  void after(Duration delay, VersionIndex version, Round round) override;
  Duration until_round(Duration interval, bool aligned) const override;
  void gossip(ContentId what, std::uint64_t fanout) override;
  void gossip(protocol::Payload what, std::uint64_t fanout) override;
  void send(NodeId to, protocol::Payload what) override;
  std::uint32_t& note(VersionIndex version) override {
    return engine_.held_versions_.note(version, cause_.node);
  }
  std::uint64_t random(std::uint64_t range) const override;
  Tick now() const override { return engine_.now_; }
  protocol::PeerOutage last_outage(NodeId peer) override;
  void refuse(VersionIndex version) override;

 private:
  Engine& engine_;
  Cause cause_;
};

}  // namespace hearsay::engine
