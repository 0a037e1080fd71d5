#pragma once

#include <set>
#include <vector>

#include "http_nodes/control/controlled.hpp"

namespace hearsay::control {

/// A cluster that only remembers what was done to it.
class FakeCluster final : public ControlledCluster {
 public:
  explicit FakeCluster(NodeId nodes) : nodes_(nodes) {}

  Status status() override {
    return {.now = now,
            .nodes = nodes_,
            .down = {down.begin(), down.end()},
            .paused = {paused.begin(), paused.end()},
            .published = published,
            .on_schedule = on_schedule,
            .committed = 0,
            .messages = {}};
  }
  const metrics::CommitLatencies& latencies() override { return measured; }
  std::vector<metrics::FaultHits> fault_hits() override { return seen; }
  const OutageLogs& outage_logs() override { return logs; }
  void replace_faults(const std::vector<scenario::Fault>& next, Tick) override {
    faults = next;
    ++replaced;
  }
  bool kill(NodeId node, bool wipe) override {
    wiped = wipe;
    logs.kills.begin(node, now, wipe);
    return down.insert(node).second;
  }
  bool restart(NodeId node) override {
    logs.kills.end(node, now);
    return down.erase(node) == 1;
  }
  bool pause(NodeId node) override {
    logs.pauses.begin(node, now);
    return paused.insert(node).second;
  }
  bool resume(NodeId node) override {
    logs.pauses.end(node, now);
    return paused.erase(node) == 1;
  }
  std::optional<Version> publish() override {
    if (full) return std::nullopt;
    return static_cast<Version>(++published);
  }

  Tick now = 0;
  std::vector<scenario::Fault> faults;
  std::vector<metrics::FaultHits> seen;
  metrics::CommitLatencies measured;
  OutageLogs logs;
  int replaced = 0;
  std::set<NodeId> down;
  std::set<NodeId> paused;
  bool wiped = false;
  bool full = false;
  std::uint64_t published = 0;
  std::uint64_t on_schedule = 0;

 private:
  NodeId nodes_;
};

}  // namespace hearsay::control
