#pragma once

// The live world. Each node is an HTTP server on 127.0.0.1, and one client sends all messages. All of them
// run on one event loop in one thread.
//
//   protocol -> faults -> encode -> libcurl == request ==> libevent -> decode -> protocol -> commit counter
//   protocol <------------ decode <- libcurl <= response == libevent <- encode <- faults
//
// cluster.cpp has the loop and the clock. cluster_messages.cpp follows a message along these arrows.

#include <chrono>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <variant>
#include <vector>

#include "gossip/engine/engine.hpp"
#include "http_nodes/clock.hpp"
#include "http_nodes/control.hpp"
#include "http_nodes/decoder.hpp"
#include "http_nodes/gossip_client.hpp"
#include "http_nodes/http.hpp"
#include "http_nodes/loop.hpp"
#include "http_nodes/node_server.hpp"
#include "metrics/lag_meter.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::http_nodes {

enum class ClockMode {
  /// For a run with a verdict. The clock waits for a slow machine (see `ScenarioClock`), and a transfer that
  /// fails without a fault ends the run.
  waiting,
  /// For an interactive cluster. The clock is the wall clock, and failed transfers do not end the run.
  wall,
};

class Cluster final : private NodeHandler {
 public:
  /// Starts all nodes. Time 0 is when the constructor returns. Throws `CannotRun` if this machine has too few
  /// free ports or file descriptors. `scenario` and `observer` must outlive the cluster.
  Cluster(const scenario::Scenario& scenario, engine::Observer& observer,
          ClockMode mode = ClockMode::waiting);

  /// Starts the HTTP control interface, and returns its port. Call this at most once, before `run`. Throws
  /// `CannotRun` if the port is not available.
  std::uint16_t open_to_control(const ControlOptions& options);

  /// Runs to the end, or until the observer interrupts. Call this only once. With `ClockMode::waiting`,
  /// throws `CannotRun` if a transfer fails without a fault, or gets stuck.
  metrics::Outcome run();

  std::vector<std::uint16_t> ports() const;

  /// The name of the fault that has this id in events.
  std::string fault(FaultId id) const { return engine_.fault_hits().at(id - std::size_t{1}).name; }

  /// The commit latencies that the control interface shows. They are final after `run`.
  const metrics::CommitLatencies& latencies() const { return latencies_; }

  /// How many connections the client opened so far.
  std::uint64_t connections() const { return client_.connections(); }

 private:
  struct Node {
    std::unique_ptr<NodeServer> server;
    // The engine's event for the HTTP response that the node is sending.
    std::optional<engine::Event> answer = {};
    bool has_dropped_response = false;
    Tick restarted_at = kBeforeAllTime;
    // When the node last went down or up, or stopped waiting because it was paused or slow. The lag of its
    // events, which measures how late the real machine handles them, only counts from this time on.
    Tick stalled_until = 0;
  };

  // cluster.cpp: the event loop and the clock.
  std::vector<Node> start_nodes();
  void run_until_done();
  void apply_due_events();
  bool must_wait(std::span<const engine::Event> events) const;
  void apply_events(Tick at, std::span<engine::Event> events);
  void apply_node_changes();
  void stop_node(NodeId node);
  void sleep();
  void report_progress();
  void check_machine();
  void check_descriptor_limit() const;
  void check_accounts();
  Tick wall_time() const;
  Tick last_instant() const;
  Tick next_event() const;
  Tick next_timer() const;
  Tick now();
  Tick event_time();
  void add_lag(NodeId node, Tick due);

  // cluster_messages.cpp: requests and responses.
  void send_request(const engine::Event& message);
  bool defer(NodeId node, evhttp_request* request) override;
  std::span<engine::Event> defer_responses(Tick at, std::span<engine::Event> events);
  void serve_deferred_requests();
  bool is_from_peer(NodeId node, std::string_view ticket) const override {
    return client_.awaits(node, ticket);
  }
  std::uint16_t injected_status(NodeId node, std::string_view ticket) const override {
    return client_.injected_status(node, ticket);
  }
  GossipResponse on_gossip(NodeId node, const std::optional<wire::Body>& body,
                           std::string_view ticket) override;
  GossipResponse on_peer_gossip(NodeId node, const std::optional<wire::Body>& body);
  GossipResponse on_external_gossip(NodeId node, const wire::Body& body);
  GossipResponse response_to(const wire::Body& request) const;
  bool read_responses();
  void on_response(const TransferResult& response, Tick at);
  void check_transfer(const TransferResult& response) const;
  void on_other_request() override { engine_.count_external_request(); }
  std::vector<Version> versions(NodeId node) override;
  std::map<std::string, std::string> state(NodeId node) override;
  std::optional<std::string> value(NodeId node, const std::string& key) override;
  std::optional<Version> write(NodeId node, Entry entry) override;

  const scenario::Scenario& scenario_;
  engine::Observer& observer_;
  const bool clock_waits_;
  EventLoop loop_;
  std::vector<Node> nodes_;
  GossipClient client_;
  engine::Engine engine_;
  BodyDecoder decoder_{engine_};
  // What can wait at a node: a request, or a response at a slow node.
  using Waiting = std::variant<evhttp_request*, engine::Event>;
  engine::Inbox<Waiting> deferred_{engine_.nodes()};
  std::size_t deferred_responses_ = 0;
  // The responses that were waiting at a node that has just gone down.
  std::vector<engine::Event> lost_responses_;
  // Due events that were taken from the engine's queue, but are not applied until earlier HTTP requests have
  // arrived: see `must_wait`.
  std::span<engine::Event> taken_;
  ScenarioClock clock_;
  metrics::LagMeter lag_;
  metrics::CommitLatencies latencies_;
  bool skips_idle_time_ = false;
  bool interrupted_ = false;
  Tick next_report_ = 0;  // The wall time of the next progress report.
  std::uint64_t delivered_at_report_ = 0;
  std::deque<Tick> report_times_;  // The scenario times of the most recent progress reports.
  std::uint64_t turned_away_before_ = connections_turned_away();
  std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
  std::unique_ptr<ClusterControl> control_;  // Null if there is no control interface.
};

/// Runs a scenario on a new `Cluster`, from start to end.
metrics::Outcome run(const scenario::Scenario& scenario, engine::Observer& observer);

}  // namespace hearsay::http_nodes
