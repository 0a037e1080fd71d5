#pragma once

// What faults did: when nodes did not work, and when their messages were lost.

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
  /// A time in which a node did not work.
  struct Absence {
    NodeChange::Type why;
    FaultId by;
    Tick from;
    NodeChange::StopMode stop_mode = NodeChange::StopMode::kill;
    Tick until = kNever;
    bool has_exited = false;  ///< by itself, under a restart policy

    /// What the fault did: "killed it".
    std::string deed(const std::string& whom) const;
  };

  /// `faults` has the names of the faults.
  Outages(NodeId nodes, std::vector<std::string> faults) : absences_(nodes), faults_(std::move(faults)) {}

  void observe(const HistoryEvent& record);

  /// The first absence of a node that had not ended at `since`; null: there is none.
  const Absence* absence(NodeId node, Tick since, bool or_pause = false) const;

  // Each of these sentences names at most one fault, and adds it to `attributed_faults`.

  /// `"crash" killed it at 5s`, or `it crashed at 5s`. `whom` replaces "it".
  std::string text_of(const Absence& absence, const std::string& whom,
                      std::set<FaultId>& attributed_faults) const;

  enum class Direction { to, from };

  /// What the fault that took most did to the messages of a node in a span of time: `"split" took 12 messages
  /// to node 4 from 3s to 9s`. Empty: no fault took any.
  std::string losses(NodeId node, Direction direction, Tick since, std::set<FaultId>& attributed_faults,
                     Tick until = kNever) const;

  /// The name of a fault, in quotes.
  std::string name_of(FaultId fault, std::set<FaultId>& attributed_faults) const;

  /// The faults that have taken messages to or from a node since a time.
  std::vector<FaultId> faults_that_took(NodeId node, Tick since) const;

  /// Returns one clause for each fault that took down one of two nodes in a span of time, or took messages
  /// from the sender or to the receiver.
  std::vector<std::string> all_that_hit(NodeId sender, NodeId receiver, Tick since, Tick until,
                                        std::set<FaultId>& attributed_faults) const;

  /// The lasting faults that were open at some time of a span.
  std::set<FaultId> open_within(Tick since, Tick until) const;

 private:
  std::span<const Tick> lost_within(NodeId node, Direction direction, std::size_t fault, Tick since,
                                    Tick until) const;
  std::string text_of(std::span<const Tick> losses, NodeId node, Direction direction, std::size_t fault,
                      std::set<FaultId>& attributed_faults) const;

  std::vector<OpenFaults> windows_;
  std::vector<std::vector<Absence>> absences_;  // by node
  std::map<std::tuple<NodeId, Direction, std::size_t>, std::vector<Tick>>
      losses_;  // by fault, in order of time
  std::vector<std::string> faults_;
};

}  // namespace hearsay::history
