#pragma once

// What the control interface can ask of a running cluster.

#include <cstdint>
#include <optional>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "http_nodes/control/outage_log.hpp"
#include "metrics/commit_latencies.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::control {

/// The current state of a cluster.
struct Status {
  Tick now = 0;
  NodeId nodes = 0;
  std::vector<NodeId> down;    ///< In ascending order.
  std::vector<NodeId> paused;  ///< In ascending order.
  std::uint64_t published = 0;
  std::uint64_t on_schedule = 0;  ///< The versions published on schedule, not by clients or POST /publish.
  std::uint64_t committed = 0;
  metrics::MessageCounts messages;  ///< The totals so far.
};

/// The operations that `Api` needs from a cluster. Call them only on the cluster's thread. After any change,
/// the versions of the run no longer count as independent samples.
class ControlledCluster {
 public:
  virtual ~ControlledCluster() = default;

  virtual Status status() = 0;

  /// The latencies of all versions so far.
  virtual const metrics::CommitLatencies& latencies() = 0;

  /// What each fault has hit so far, in the order of the rules.
  virtual std::vector<metrics::FaultHits> fault_hits() = 0;

  virtual const OutageLogs& outage_logs() = 0;

  /// Replaces all faults atomically. An unchanged fault continues. What a removed fault did to nodes is
  /// undone. A new fault skips what it would have done to nodes before `since`.
  virtual void replace_faults(const std::vector<scenario::Fault>& faults, Tick since) = 0;

  /// These four return false if they change nothing. `resume` also ends a pause that a fault has caused.
  virtual bool kill(NodeId node, bool wipe) = 0;
  virtual bool restart(NodeId node) = 0;
  virtual bool pause(NodeId node) = 0;
  virtual bool resume(NodeId node) = 0;

  /// The initiator publishes its next version now. Returns nothing if the cluster has no room for more
  /// versions.
  virtual std::optional<Version> publish() = 0;
};

}  // namespace hearsay::control
