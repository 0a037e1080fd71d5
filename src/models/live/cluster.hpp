#pragma once

// The live world. Each node is an HTTP server on 127.0.0.1, and one client sends all messages. All of them
// run on one event loop in one thread.

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "engine/engine.hpp"
#include "measure/lag_meter.hpp"
#include "models/live/client.hpp"
#include "models/live/control.hpp"
#include "models/live/http.hpp"
#include "models/live/loop.hpp"
#include "models/live/node_server.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::live {

class Cluster final : private NodeHandler {
 public:
  /// Starts all nodes. Time 0 is when the constructor returns. Throws CannotRun if this machine lacks free
  /// ports or file descriptors. `scenario` and `observer` must outlive the cluster.
  Cluster(const scenario::Scenario& scenario, engine::Observer& observer);

  /// Starts the HTTP control interface, and returns its port. Call it at most once, before `run`. Throws
  /// CannotRun as a Listener does.
  std::uint16_t open_to_control(const ControlOptions& options);

  /// Runs to the end, or until the observer interrupts. Call it only once.
  measure::Outcome run();

  std::vector<std::uint16_t> ports() const;

  /// The name of the fault that has this number in events.
  std::string fault(Fate fate) const { return engine_.evidence().at(fate - std::size_t{1}).name; }

  /// After `run`: the last state of the latencies that the control interface shows.
  const measure::CommitLatencies& latencies() const { return latencies_; }

  /// How many connections the client opened so far.
  std::uint64_t connections() const { return client_.connections(); }

 private:
  bool attends(NodeId node, evhttp_request* request) override;
  Answer hear(NodeId node, const std::optional<wire::Body>& said, std::string_view ticket) override;
  void outside_request() override { engine_.count_external_request(); }
  std::vector<Version> versions(NodeId node) override;
  std::map<std::string, std::string> state(NodeId node) override;
  std::optional<Version> write(NodeId node, Entry entry) override;
  const char* date() override;

  void step();
  void catch_up();
  void carry(const engine::Event& message);
  void apply_events(Tick at, std::span<engine::Event> events);
  void follow_changes();
  void take_down(NodeId node);
  void serve();
  void lose(engine::Event message);
  void measure_lag(const engine::Event& message, Tick at);
  Answer receive_external(NodeId node, const wire::Body& said);
  Versions known(const std::vector<wire::Range>& ranges) const;
  Answer reply(bool to_number) const;
  void wait();
  void mind_files() const;
  Tick now() const;

  const scenario::Scenario& scenario_;
  engine::Observer& observer_;
  Loop loop_;
  std::vector<std::unique_ptr<NodeServer>> servers_;
  Client client_;
  engine::Engine engine_;
  std::vector<Parcel> lost_;
  engine::Inbox<evhttp_request*> inbox_;
  // For each node: until when a fault kept it from handling messages. The lag of a message counts only from
  // then on.
  std::vector<Tick> excused_until_;
  measure::LagMeter lag_;
  Tick next_watch_ = 0;
  std::uint64_t turned_away_ = connections_turned_away();  // the count when this cluster started
  bool hurry_ = false;                                     // the client has more to do at once
  bool interrupted_ = false;
  std::int64_t date_second_ = -1;
  char date_[40] = {};
  std::chrono::steady_clock::time_point started_;
  measure::CommitLatencies latencies_;
  std::unique_ptr<Control> control_;  // null: there is no control interface
};

/// Runs a scenario in this world: Cluster from start to end.
measure::Outcome run(const scenario::Scenario& scenario, engine::Observer& observer);

}  // namespace hearsay::live
