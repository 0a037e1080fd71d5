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
  std::uint16_t port = 0;              ///< of 127.0.0.1; 0: a free one
  std::string token;                   ///< needed for changes; not empty
  scenario::Registry known;            ///< what posted faults may name
  page::Recorder* recorder = nullptr;  ///< the observer of the cluster, for a page; null: there is no page
  bool watch_only = false;             ///< the page changes nothing
};

class ClusterControl final : private control::ControlledCluster {
 public:
  /// Starts to serve. `scenario`, `loop`, `engine` and `latencies` must outlive this; `now` tells the time of
  /// the run, and `changed` is called when something was done to nodes. Throws CannotRun as a Listener does.
  ClusterControl(const ControlOptions& options, const scenario::Scenario& scenario, EventLoop& loop,
                 engine::Engine& engine, metrics::CommitLatencies& latencies, std::function<Tick()> now,
                 std::function<void()> changed);

  std::uint16_t port() const { return server_.port(); }

  /// Call this once after each step of the engine, and from `changed`.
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
  std::map<NodeId, Incarnation> incarnations_;  // as of the last change of each node
  control::Api api_;
  page::Recorder* recorder_;
  std::optional<page::Feed> feed_;  // if there is a recorder
  DashboardViewers viewers_;
  Tick next_status_ = 0;  // when viewers get the next status
  ControlServer server_;
};

}  // namespace hearsay::http_nodes
