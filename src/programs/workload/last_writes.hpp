#pragma once

// After the last read, clients write again: a node that a fault has left read-only shows no other sign.

#include <cstdint>
#include <optional>
#include <vector>

#include "programs/history/history.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::workload {

/// Each node that has a client gets one write after the other, until it takes one.
class LastWrites final : public history::Observer {
 public:
  /// Both must outlive it.
  LastWrites(const scenario::Scenario& scenario, const history::History& history);

  void observe(const history::Record& record) override;

  /// When `take` next has something to do.
  Tick next() const;
  std::optional<history::Operation> take(Tick now);

  /// How many nodes have a client, and are up.
  NodeId nodes() const;
  NodeId takers() const { return takers_; }

  /// How many writes have ended at each node that has taken none, at least.
  std::uint32_t tries() const;

 private:
  struct Node {
    Tick due = 0;  // of the next write; kNever: it has taken one, or has no client
    std::uint64_t open = 0;
    std::uint32_t tries = 0;
  };

  const scenario::Scenario& scenario_;
  const history::History& history_;
  std::vector<NodeId> asked_;
  std::vector<Node> nodes_;
  NodeId takers_ = 0;
  Version version_;
};

}  // namespace hearsay::workload
