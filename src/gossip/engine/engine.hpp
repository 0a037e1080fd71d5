#pragma once

// The engine runs a scenario as a series of events: it knows what is due next, and what comes of each event.
// It has no clock and no socket. A world takes the events that are due, and tells the engine when they have
// happened. sim/simulation.cpp is a whole world in a few lines.
//
// Read message.cpp first: it is the life of a message, from top to bottom.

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

  /// Takes all events of the next instant, or none if that instant comes after `last`. They are valid until
  /// the next call.
  std::span<Event> take_due(Tick last) { return queue_.take(last); }

  /// Nothing is due before this instant.
  Tick next_due() const { return queue_.next(); }

  /// Makes all these events happen at `now`. May change their order in `due`.
  void apply_events(Tick now, std::span<Event> due);

  /// Whether all versions are published, and each is committed or lost. If recovery or convergence is
  /// expected, the faults must also have healed, and nothing may be left to wait for. After `start_repair`:
  /// whether the nodes have caught up.
  bool is_done() const {
    if (measured_) return !gap_;
    return published_ == scenario_.publish.versions && commit_counter_.are_all_settled() &&
           healed_at_ == kNever && !may_recover() && !may_converge();
  }

  /// Call this when the run is done. Returns true if it goes on, so that nodes can catch up: see repair.cpp.
  bool start_repair();

  /// The instant of the last events.
  Tick now() const { return now_; }

  /// The last instant of the run.
  Tick end() const { return end_; }

  /// How far the run has come.
  Progress progress() const { return progress_of(commit_counter_, now_, end_); }

  /// How many versions were published on schedule, without `publish_now`.
  std::uint64_t published() const { return published_; }

  /// Ends the run and returns what was measured.
  metrics::Outcome finish(bool interrupted);

  // For a world with sockets.

  /// What a node answered to the last message that happened.
  struct Reply {
    bool known = false;        ///< the node already held all versions in the message
    bool is_delivered = true;  ///< false: a fault drops the response
    protocol::Payload payload = {};
    std::optional<Event> answer = {};  ///< The sender awaits this. Pass it to `receive_response`.
  };
  const Reply& reply() const { return reply_; }

  /// A node now handles a request. It acts on `body`, whatever the message was sent with, and rejects a
  /// request without a valid one. Afterwards, `reply` has the response.
  ///
  /// The timers and links that follow make up for `transfer_time`, so the machine's share does not add up.
  void receive_request(Tick now, Event request, std::optional<protocol::Payload> body,
                       Duration transfer_time = 0);

  /// The sender of `request` has read the response. It acts on `body` when `answer` is due. Set `answer.cut`
  /// if no response came.
  void receive_response(Tick now, const Event& request, Event answer, std::optional<protocol::Payload> body);

  /// What faults did to a node in the last events that happened.
  struct NodeChange {
    enum class Type { down, up, attention } what;
    NodeId node;
  };
  std::span<const NodeChange> changes() const { return changes_; }

  /// Returns `payload` as the body of a message.
  std::string encode_body(const protocol::Payload& payload) const;

  /// Frees a cut message that the world has sent. Do not pass this message to `apply_events`.
  void free_message(const Event& message) { payloads_.drop(message.content); }

  /// Whether a timer may do something else if its node has heard a message before.
  bool timers_depend_on_messages() const { return protocol_->uses_responses; }

  /// A peer has sent this external version, so nobody has written it.
  void mark_unpublished(VersionIndex version) { commit_counter_.mark_unpublished(version); }

  const NodeStates& nodes() const { return nodes_; }
  const PayloadTable& payloads() const { return payloads_; }
  const metrics::CommitCounter& commit_counter() const { return commit_counter_; }

  /// How many messages are on their way or wait at a node, without those that the world carries. This may
  /// remove them, so call it only at the end of the run.
  std::uint64_t count_queued_messages();

  // For clients and users outside of the cluster:

  /// A version that the scenario has not published enters the run, even if another one has its number.
  /// Returns nothing if the run has no space for it.
  std::optional<VersionIndex> open_foreign(Version version, Tick now,
                                           std::shared_ptr<const Write> write = {});

  /// An external client writes an entry at a node that is up. Returns the version that carries the entry, or
  /// nothing if the run has no space for it.
  std::optional<Version> write_outside(Tick now, NodeId node, Entry entry);

  /// A node now handles a message of an external client. Afterwards, `reply` has the answer.
  void receive_external(Tick now, NodeId node, const protocol::Payload& said);

  /// An external client made a request.
  void count_external_request() { commit_counter_.record_external_request(); }

  /// Lets a user act on nodes: calls `act` at `now`.
  void control(Tick now, const std::function<void(faults::NodeControl&)>& act);

  /// A user lets a node go on, whoever has paused it.
  void end_pauses(Tick now, NodeId node);

  /// A user replaces the faults: see faults::FaultLayer::replace.
  void replace_faults(Tick now, const std::vector<scenario::Fault>& faults, Tick since);

  /// The initiator publishes one more version now. Returns nothing if the run has no space for it.
  std::optional<Version> publish_now(Tick now);

  /// What each fault has hit so far.
  std::vector<metrics::FaultHits> fault_hits() const { return network_.faults().hits(now_); }

 private:
  /// Why a node acts. The node's random draws depend on this, but not on the time.
  struct Cause {
    NodeId node;
    Tick at;                                      // when the action was due
    VersionIndex version = protocol::kNoVersion;  // the version that was learned, or the timer's version
    Round round = 0;                              // the timer's round
    std::uint32_t name = 0;  // the name of the message or answer that the node heard, if any
  };
  struct VersionDelivery {
    VersionIndex version;
    NodeId node;
    NodeId from;  // the sender of the message
    Tick left;    // when that message left

    friend auto operator<=>(const VersionDelivery&, const VersionDelivery&) = default;
  };
  class ActingNode;

  // message.cpp: the life of a message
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

  // receive.cpp: what comes from a socket
  void replace_content(Event& message, ContentId received);

  // repair.cpp: nodes catch up after the measurement
  void find_next_gap();
  metrics::Outcome with_repairs(const metrics::Outcome& repaired);

  // publish.cpp: how versions enter
  static std::vector<NodeId> writers_of(const scenario::Scenario& scenario);
  void publish(const Event& due);
  void publish_next(Tick due);
  void send_to_cluster(VersionIndex version, Tick due, Round number);
  void fail_attempt(VersionIndex version);
  VersionIndex open(Version version, Tick due, std::shared_ptr<const Write> write = {});
  bool has_space() const;
  void write_next(Version version, Tick due);
  VersionIndex write(Version version, NodeId node, std::vector<Entry> entries, Tick due);

  // engine.cpp: what else happens, and when a version is over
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
  bool is_over(VersionIndex version);
  void pass_deadline(VersionIndex version);
  Tick last_commit_time(VersionIndex version);
  bool may_end_versions() const { return !maybe_over_.empty() || !commit_counter_.state().empty(); }
  void end_versions();
  metrics::Outcome close(metrics::CommitCounter& commit_counter, bool interrupted) const;

  // node_faults.cpp: what faults do to nodes
  bool is_up(NodeId node) const override { return nodes_.is_up(node); }
  std::uint32_t downs(NodeId node) const override { return downs_[node]; }
  bool kill(NodeId node, bool wipe) override;
  bool restart(NodeId node) override;
  void pause(NodeId node) override;
  void resume(NodeId node) override;
  void slow(NodeId node, faults::Slowness& by) override;
  void unslow(NodeId node, faults::Slowness& by) override;
  void skew(NodeId node, double factor) override;
  void unskew(NodeId node, double factor) override;
  void start(NodeId node);
  void update_serving(NodeId node);
  void on_attention_changed(NodeId node);
  void reschedule_skewed_timers();

  /// Passes an event to `events_`. Use this for events that the commit counter does not report.
  void emit(const metrics::Event& event) const {
    if (events_ != nullptr) events_->happened(event);
  }

  const scenario::Scenario& scenario_;
  Observer& observer_;
  metrics::EventSink* events_;  // null: nobody asked for events
  bool has_sockets_;
  EventQueue queue_;
  Tick now_ = 0;
  Tick end_;
  Tick next_faults_at_ = kNever;  // when the next event for faults is due
  Tick open_until_ = kNever;      // until then, the present instant does not finish: see resume
  Tick faults_applied_at_ = -1;   // when the last event for faults was due

  std::unique_ptr<protocol::Protocol> protocol_;
  bool has_node_timers_ = false;  // nodes have timers for kNoVersion: they may exchange versions at any time
  NodeStates nodes_;
  SparseNodeMap<std::uint32_t> downs_;  // how often each node went down
  SparseNodeMap<Tick> down_at_;         // when each node last went down
  Inbox<Event> inbox_;                  // messages at nodes that are paused or slow
  std::unordered_map<NodeId, std::vector<Event>> paused_timers_;
  std::vector<NodeId> skewed_;    // nodes whose clocks changed speed in this instant
  std::set<NodeId> late_starts_;  // start once the old timers are moved, so that their new ones stay
  TimerCounts timers_;
  PublishAttempts tries_;

  PeerSelector peers_;
  Network network_;
  PayloadTable payloads_;
  metrics::CommitCounter commit_counter_;
  HeldVersions held_versions_;
  std::optional<HopSlack> slack_;                   // only in a world with slack
  std::optional<metrics::Outcome> measured_;        // the outcome at `start_repair`
  std::optional<metrics::CommitCounter::Gap> gap_;  // the repair waits for this
  Tick healed_at_;                                  // when all faults have healed: see heal_of

  std::uint64_t published_ = 0;
  Version last_version_ = 0;  // the number of the version published last
  std::vector<VersionIndex>
      number_gaps_;  // versions whose numbers do not follow those of the versions opened before them
  std::vector<NodeId> writers_;  // nodes that write versions; empty: the initiator publishes
  bool controlled_ = false;      // a user changed the run, which affects all versions
  RandomKey names_;
  RandomKey coins_;
  RandomKey rounds_;
  RandomKey draws_of_writes_;
  MessageBatch batch_;
  Reply reply_;
  Duration transfer_time_ = 0;  // of the request that a node handles
  bool is_in_request_ = false;  // an answer goes into `reply_`, and not into the queue
  std::vector<NodeChange> changes_;
  std::vector<VersionDelivery> deliveries_;  // this and the lists below are for one instant
  std::size_t deliveries_before_ = 0;        // how many of them came before the message that a node reads
  std::vector<Event> received_responses_;
  std::vector<Event> due_timers_;
  std::vector<Event> publishing_;
  std::vector<VersionIndex> maybe_over_;  // versions that this instant may have ended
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
  protocol::PeerOutage silence(NodeId peer) override;
  void refuse(VersionIndex version) override;

 private:
  Engine& engine_;
  Cause cause_;
};

}  // namespace hearsay::engine
