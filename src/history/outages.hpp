#pragma once

// Records what the faults did: when each node was down or paused, and when its messages were dropped. It also
// words these facts for the text of findings.

#include <map>
#include <set>
#include <span>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "history/history_event.hpp"

namespace hearsay::history {

class Outages {
 public:
  /// An interval in which a node was down or paused.
  struct Absence {
    NodeChange::Type why;
    FaultId by;
    Tick from;
    NodeChange::StopMode stop_mode = NodeChange::StopMode::kill;
    Tick until = kNever;
    bool has_exited = false;  ///< Whether the node exited by itself, under a restart policy.

    /// Describes what the fault did to `whom`, such as "killed it".
    std::string deed(const std::string& whom) const;
  };

  /// `faults` has the names of the scenario's faults, in order.
  Outages(NodeId nodes, std::vector<std::string> faults) : absences_(nodes), faults_(std::move(faults)) {}

  void observe(const HistoryEvent& record);

  /// Returns the first absence of `node` that had not ended at `since`, or null. Pauses count only with
  /// `or_pause`.
  const Absence* absence(NodeId node, Tick since, bool or_pause = false) const;

  // The functions below add each fault that their text names to `attributed_faults`. A clause names at most
  // one.

  /// Describes an absence: `"crash" killed it at 5s`, or `it crashed at 5s`. `whom` takes the place of "it".
  std::string text_of(const Absence& absence, const std::string& whom,
                      std::set<FaultId>& attributed_faults) const;

  enum class Direction { to, from };

  /// Describes the fault that dropped the most messages to or from `node` in an interval: `"split" dropped 12
  /// messages to node 4 between 3s and 9s`. Returns "" if no fault dropped any.
  std::string losses(NodeId node, Direction direction, Tick since, std::set<FaultId>& attributed_faults,
                     Tick until = kNever) const;

  /// The name of a fault, in quotes.
  std::string name_of(FaultId fault, std::set<FaultId>& attributed_faults) const;

  /// Returns the faults that have dropped messages to or from `node` at `since` or later.
  std::vector<FaultId> faults_that_dropped(NodeId node, Tick since) const;

  /// Returns one clause for each fault that, in the interval, took down or paused one of the two nodes, or
  /// dropped messages to or from one of them.
  std::vector<std::string> all_that_hit(NodeId sender, NodeId receiver, Tick since, Tick until,
                                        std::set<FaultId>& attributed_faults) const;

  /// Returns the lasting faults that were active at some time in the interval.
  std::set<FaultId> open_within(Tick since, Tick until) const;

 private:
  std::span<const Tick> lost_within(NodeId node, Direction direction, std::size_t fault, Tick since,
                                    Tick until) const;
  std::string text_of(std::span<const Tick> losses, NodeId node, Direction direction, std::size_t fault,
                      std::set<FaultId>& attributed_faults) const;

  std::vector<OpenFaults> windows_;
  std::vector<std::vector<Absence>> absences_;  // By node.
  // The times of dropped messages in ascending order, by node, direction and fault index.
  std::map<std::tuple<NodeId, Direction, std::size_t>, std::vector<Tick>> losses_;
  std::vector<std::string> faults_;
};

}  // namespace hearsay::history
