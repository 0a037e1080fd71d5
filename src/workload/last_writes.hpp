#pragma once

// Generates the new writes that clients make after the final read. Only such writes reveal a node that a
// fault has left read-only, or unable to send its writes to others.

#include <cstdint>
#include <optional>
#include <vector>

#include "history/history.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::workload {

/// Sends writes to each node that has a client, one at a time, until the node accepts one. Later, the run may
/// wait for new writes to spread (`history::ArrivalWait`). A node then gets further writes, until it has
/// acknowledged as many as `history::Arrivals::wanted` returns.
class LastWrites final : public history::Observer {
 public:
  /// `scenario` and `history` must outlive this object.
  LastWrites(const scenario::Scenario& scenario, const history::History& history);

  void observe(const history::HistoryEvent& record) override;

  /// Returns when `take` should be called next, or `kNever`.
  Tick next() const;
  std::optional<history::Operation> take(Tick now);

  /// Returns the number of nodes that have a client and are up.
  NodeId nodes() const;
  NodeId accepting_nodes() const;

  /// Whether some node must acknowledge more writes before the current wait for them to spread can end.
  bool needs_more() const;

  /// Returns the smallest number of finished attempts among the running nodes that have accepted no write.
  /// Returns the maximum value if there is no such node.
  std::uint32_t tries() const;

 private:
  struct Node {
    Tick due = 0;  // The earliest time for the node's next write.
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
