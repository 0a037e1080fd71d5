#pragma once

// The versions of servers: who took each write, and where reads showed it. In the end, every node that is up
// must have every version that a node acknowledged.
//
// A read that follows a log or a subscription shows only news. It cannot show that a node forgot a version,
// so a version that it once showed counts as held. And it cannot show what a node got while nobody followed
// it, or kept on disk. So a node need not show the versions that were written before the read last began to
// follow it.

#include <optional>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "measure/outcome.hpp"
#include "workload/troubles.hpp"
#include "workload/workload.hpp"

namespace hearsay::workload {

class Sightings {
 public:
  explicit Sightings(NodeId nodes) : nodes_(nodes) {}

  /// A client asked a node to write the next version. Later the node acknowledged it.
  Slot asked(NodeId node, Tick now);
  void acknowledged(Slot slot, Tick now);

  /// A read that follows the node showed a version.
  void saw(NodeId node, Slot slot, Tick now);

  /// A read that was sent at `asked` showed all that the node has.
  void saw_all(NodeId node, const std::vector<bool>& held, Tick asked, Tick now);

  /// The node went down. Only for reads that show all.
  void forget(NodeId node);

  Slot versions() const { return static_cast<Slot>(writes_.size()); }
  Slot acknowledged() const { return acknowledged_; }

  Slot held(NodeId node) const { return nodes_[node].held; }

  /// Whether the node has not shown some version, acknowledged or not.
  bool may_learn(NodeId node) const { return nodes_[node].held < versions(); }

  /// A node that is judged. It need not show versions that were written before `blind_until`.
  struct Witness {
    NodeId node;
    Tick blind_until = 0;
  };

  /// Whether it has not shown an acknowledged version that it must show.
  bool lacks_any(const Witness& witness) const;

  /// Adds what the nodes lack. No fault has acted for the time `calm`.
  void conclude(const std::vector<Witness>& witnesses, const Troubles& troubles, Duration calm,
                measure::Programs& found) const;

  /// A version is not judged if only such nodes lack it that need not show it.
  Spread spread(const std::vector<Witness>& witnesses) const;

 private:
  struct Write {
    NodeId node;
    Tick asked;
    Tick acknowledged = kNever;
  };

  /// One version at one node.
  struct Trail {
    Tick seen = kNever;    // when a read showed it first
    Tick unseen = 0;       // the node did not have it before this
    Tick kept = kNever;    // when a read showed it last
    Tick lacked = kNever;  // when a read first lacked it after that, though the node had stayed up
    bool held = false;
  };

  struct Node {
    std::vector<Trail> trails = {};  // by slot
    Slot held = 0;
    Slot acknowledged = 0;  // how many of these are
    Tick asked = 0;         // of its last read that showed all
  };

  struct Lack {
    std::vector<NodeId> sure = {};
    std::optional<Witness> unsure = {};  // one that lacks it, but need not show it
    bool is_held = false;                // by some node
  };

  struct Cause {
    std::string text;
    measure::Flaw flaw;
    Tick at;
  };

  void set_held(NodeId node, Slot slot, bool held);
  Lack lack_of(Slot slot, const std::vector<Witness>& witnesses) const;
  std::optional<Cause> why_forgotten(Slot slot, NodeId node, const Troubles& troubles) const;
  Cause why_not_reached(Slot slot, NodeId node, bool has_spread, const Troubles& troubles) const;
  measure::Finding finding_of(Slot slot, const Lack& lack, const Troubles& troubles, Duration calm) const;

  std::vector<Write> writes_;
  std::vector<Node> nodes_;
  Slot acknowledged_ = 0;
};

}  // namespace hearsay::workload
