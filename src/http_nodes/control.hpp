#pragma once

// Lets a live cluster be inspected and changed over HTTP while it runs.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "gossip/engine/engine.hpp"
#include "http_nodes/control/api.hpp"
#include "http_nodes/control/controlled.hpp"
#include "http_nodes/control_server.hpp"
#include "http_nodes/viewers.hpp"
#include "report/page/feed.hpp"
#include "report/page/recorder.hpp"
#include "scenario/reader.hpp"

namespace hearsay::http_nodes {

/// Options of the control interface.
struct ControlOptions {
  std::uint16_t port = 0;    ///< The port on 127.0.0.1, or 0 for any free port.
  std::string token;         ///< The bearer token that requests need to change anything. Must not be empty.
  scenario::Registry known;  ///< The kinds of fault that requests may add.
  /// The cluster's observer, which feeds the dashboard. Null if there is no dashboard.
  page::Recorder* recorder = nullptr;
  bool watch_only = false;  ///< Whether the dashboard is read-only.
};

/// Connects the control API and the dashboard to the engine of a live cluster.
class ClusterControl final : private control::ControlledCluster {
 public:
  /// Starts to serve. `scenario`, `loop`, `engine` and `latencies` must outlive this object. `now` returns
  /// the scenario time, and `changed` is called after a request has acted on nodes. Throws `CannotRun` if the
  /// port is not available.
  ClusterControl(const ControlOptions& options, const scenario::Scenario& scenario, EventLoop& loop,
                 engine::Engine& engine, metrics::CommitLatencies& latencies, std::function<Tick()> now,
                 std::function<void()> changed);

  std::uint16_t port() const { return server_.port(); }

  /// Records the engine's latest node changes and fault hits, so that GET /scenario can return a scenario
  /// that reproduces the run. Call this each time the engine has applied events, and from the constructor's
  /// callback `changed`.
  void log_step();

  /// Sends updates of versions and the cluster's status to browsers. Call it several times a second.
  void update_viewers();

 private:
  control::Status status() override;
  const metrics::CommitLatencies& latencies() override;
  std::vector<metrics::FaultHits> fault_hits() override;
  const control::OutageLogs& outage_logs() override { return outage_logs_; }
  void replace_faults(const std::vector<scenario::Fault>& faults, Tick since) override;
  bool kill(NodeId node, bool wipe) override;
  bool restart(NodeId node) override;
  bool pause(NodeId node) override;
  bool resume(NodeId node) override;
  std::optional<Version> publish() override;
  void act(const std::function<void(faults::NodeControl&)>& act);
  page::Feed::Now state();
  page::Feed::Backlog backlog(const control::Status& status) const;
  bool is_overdue(VersionIndex index) const;

  engine::Engine& engine_;
  NodeId nodes_;
  bool awaits_down_nodes_;
  std::function<Tick()> now_;
  std::function<void()> changed_;
  metrics::CommitLatencies& latencies_;
  control::OutageLogs outage_logs_;
  // Each node's incarnation when it last went down. A change means that the node was wiped.
  std::map<NodeId, Incarnation> incarnations_;
  control::Api api_;
  page::Recorder* recorder_;
  std::optional<page::Feed> feed_;  // Only set if there is a recorder.
  DashboardViewers viewers_;
  Tick next_status_ = 0;  // When browsers get the next status update.
  ControlServer server_;
};

}  // namespace hearsay::http_nodes
