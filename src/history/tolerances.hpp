#pragma once

// The excuses of a run. After some faults, even a correct program may show certain findings. An excuse says
// which ones, on which nodes, and for how long. checks/evaluation/apply_tolerances.hpp applies them.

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
    lost_data,      ///< a loss of power took what a node had not synced
    detached_node,  ///< a node has a new address or an empty folder, or was removed while it ran
    failed_join,    ///< faults took the packets of a node that was joining
    damage,         ///< a damaged datagram has arrived
    wrong_clock,
    death,        ///< a node is down for good
    no_quorum,    ///< in the end, half of the nodes are outsiders or down for good
    failure,      ///< a failure has taken a node out of the cluster. Only the judge makes these
    deadlock,     ///< A node is blocked. This only finds the symptoms of a deadlock, and excuses nothing.
    dead_seed,    ///< A node has started when all peers that it names were down for good.
    lost_memory,  ///< A node of a program that is not durable went down, maybe before it passed a write on.
  };

  Cause cause;
  std::vector<FaultId> faults;
  std::optional<NodeId> node;  ///< nothing: all nodes
  std::string text;            ///< the words before those of a finding
  Tick from;
  Tick until = kNever;
  std::string mark = {};      ///< for the signature of its warnings
  bool has_rejoined = false;  ///< The outsider has got in touch with the cluster again.

  bool explains(metrics::Symptom symptom) const;
};

class Tolerances {
 public:
  /// An excuse ends when the cluster has been right, and no fault has hit it, for so long.
  static constexpr Duration kToEnd = 30 * kSecond;

  /// `lifecycles` and `outages` must outlive this object, and hear each record before it.
  Tolerances(const scenario::Scenario& scenario, const NodeLifecycles& lifecycles, const Outages& outages);

  void observe(const HistoryEvent& record);

  const std::vector<Tolerance>& all() const { return all_; }

  bool has(Tolerance::Cause cause) const { return std::ranges::contains(all_, cause, &Tolerance::cause); }

  /// Whether some excuse would end if the cluster were found right.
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
  std::vector<Tolerance> awaiting_trigger_;  // of faults that have not opened yet
  std::vector<Tick> written_;                // by node: when the last write began that it acknowledged
  NodeId paused_ = 0;
  Tick last_hit_ = 0;
  Phase phase_ = Phase::start;
};

}  // namespace hearsay::history
