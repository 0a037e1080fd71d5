#pragma once

// After the last read, clients write again: a node that a fault has left read-only or mute shows no other
// sign.

#include <cstdint>
#include <optional>
#include <vector>

#include "history/history.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::workload {

/// Each node that has a client gets one write after the other, until it takes one. During an ArrivalWait, it
/// gets as many as `Arrivals::wanted` says.
class LastWrites final : public history::Observer {
 public:
  /// Both must outlive it.
  LastWrites(const scenario::Scenario& scenario, const history::History& history);

  void observe(const history::HistoryEvent& record) override;

  /// When `take` next has something to do.
  Tick next() const;
  std::optional<history::Operation> take(Tick now);

  /// How many nodes have a client, and are up.
  NodeId nodes() const;
  NodeId accepting_nodes() const;

  /// Whether some node has had too few writes in this wait.
  bool needs_more() const;

  /// How many writes have ended at each node that has taken none, at least.
  std::uint32_t tries() const;

 private:
  struct Node {
    Tick due = 0;  // Its next write comes no sooner.
    std::uint64_t open = 0;
    std::uint32_t tries = 0;
  };

  bool has_taken(NodeId node) const { return history_.arrivals().taken(node) > 0; }
  std::uint32_t key_of(NodeId node) const;
  bool has_too_few(NodeId node) const;
  bool repeats(NodeId node) const;
  Tick due(NodeId node) const;

  const scenario::Scenario& scenario_;
  const history::History& history_;
  std::vector<NodeId> asked_;
  std::vector<Node> nodes_;
  Version version_;
};

}  // namespace hearsay::workload
