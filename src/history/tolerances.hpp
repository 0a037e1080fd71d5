#pragma once

// The tolerances of a run. After some faults, even a correct program may show certain findings. A tolerance
// says which findings, on which nodes, and for how long. checks/evaluation/apply_tolerances.hpp applies them.

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "history/history_event.hpp"
#include "history/node_lifecycles.hpp"
#include "history/outages.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::history {

struct Tolerance {
  enum class Cause : std::uint8_t {
    lost_data,      ///< A power loss destroyed data that a node had not synced.
    detached_node,  ///< A node has a new address or an empty data directory, or was removed while it ran.
    failed_join,    ///< Faults dropped the packets of a node that was joining.
    damage,         ///< A corrupt datagram has arrived.
    wrong_clock,
    death,      ///< A node is permanently down.
    no_quorum,  ///< At the end, at least half of the nodes are detached or permanently down.
    /// A failure has taken a node out of the cluster. Only `checks::evaluate` creates this cause, to find the
    /// consequences of the failure.
    failure,
    /// A node is deadlocked. This cause tolerates nothing. It is only used to find the findings that a
    /// deadlock explains.
    deadlock,
    dead_seed,  ///< When a node started, all peers through which it could join were permanently down.
    /// A node of a program that is not durable went down, perhaps before it had relayed a write.
    lost_memory,
    disk_error,  ///< A process has had an error from the fault `disk`. `harness::Control` tracks this cause.
  };

  Cause cause;
  std::vector<FaultId> faults;
  std::optional<NodeId> node;  ///< The node that the tolerance covers. Empty if it covers all nodes.
  std::string text;            ///< The prefix for the text of a tolerated finding.
  Tick from;
  Tick until = kNever;
  std::string mark = {};      ///< The detail (`Finding::mark`) in the signature of a tolerated finding.
  bool has_rejoined = false;  ///< Whether the detached node has been in contact with the cluster again.

  /// Whether this cause can produce `symptom` in a correct program.
  bool explains(metrics::Symptom symptom) const;
};

/// Derives the tolerances from the events of a run, and ends them when the cluster has recovered.
class Tolerances {
 public:
  /// A tolerance ends once the cluster has been correct, and no fault has hit it, for this long.
  static constexpr Duration kTimeToExpire = 30 * kSecond;

  /// `lifecycles` and `outages` must outlive this object, and must receive each event before this object
  /// does.
  Tolerances(const scenario::Scenario& scenario, const NodeLifecycles& lifecycles, const Outages& outages);

  void observe(const HistoryEvent& record);

  const std::vector<Tolerance>& all() const { return all_; }

  bool has(Tolerance::Cause cause) const { return std::ranges::contains(all_, cause, &Tolerance::cause); }

  /// Whether some tolerance is active that would end if the cluster were found to be correct.
  bool may_end() const;

 private:
  void take(const NodeChange& change);
  void take(const FaultOpened& trigger);
  void take(const Message& message);
  void take(const ClusterRecovered& recovered);
  void add_start(NodeId node, Tick now);
  void add_detached_node(NodeId node, FaultId by, Tick now, const char* mark);
  void add_deaths();
  void add_dead_seeds(const Hint& hint);
  void add_lost_quorum();

  const NodeLifecycles& lifecycles_;
  const Outages& outages_;
  std::vector<Tolerance> all_;
  std::vector<Tolerance> awaiting_trigger_;  // The tolerances of faults whose trigger has not fired yet.
  std::vector<Tick> written_;  // By node: when the latest write that it acknowledged began, or -1.
  NodeId paused_ = 0;
  Tick last_hit_ = 0;
  Phase phase_ = Phase::start;
};

}  // namespace hearsay::history
