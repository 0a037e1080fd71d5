#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.hpp"

namespace hearsay::scenario {

/// Nodes first..last, both included.
struct NodeRange {
  NodeId first;
  NodeId last;

  friend bool operator==(const NodeRange&, const NodeRange&) = default;
};

struct Selector;

/// Nodes that a random draw takes only if no others are left. See apart.hpp.
struct Avoided {
  std::shared_ptr<const Selector> nodes;
  std::string fault = {};  ///< whose "nodes" these are, if that decides their draw

  /// It follows from what is written, so it makes no difference of its own.
  friend bool operator==(const Avoided&, const Avoided&) { return true; }
};

/// A named group of random nodes. It is drawn once for each run, by the key of the group, so it has the same
/// nodes wherever it is named.
struct RandomGroup {
  std::string name;
  std::uint32_t count = 0;  ///< 1..nodes; 0: a share
  double share = 0;         ///< within (0, 1]
  std::vector<Avoided> avoids = {};

  friend bool operator==(const RandomGroup&, const RandomGroup&) = default;
};

/// Which nodes a rule is about, as written. The fault layer draws the nodes of random kinds.
struct Selector {
  enum class Kind {
    all,        ///< "*": every node, and the initiator where senders are selected
    initiator,  ///< "initiator"
    ids,        ///< 3, "0..9", [1, 4], groups: `ranges` and `groups` together
    count,      ///< { count = 2 }: that many random nodes
    share,      ///< { share = "10%" }: a random tenth of the nodes, rounded to nearest, at least one
    role,       ///< { role = "replica", of = 2, count = 1 }: the nodes that have it when the fault starts
  };

  Kind kind = Kind::all;
  std::vector<NodeRange> ranges = {};    ///< for ids: sorted, disjoint, each within 0..nodes-1
  std::uint32_t count = 0;               ///< for count: 1..nodes; for role: at most so many, and 0 is all
  double share = 0;                      ///< for share: within (0, 1]
  std::vector<RandomGroup> groups = {};  ///< for ids: the random groups; the nodes of others are in `ranges`

  std::string role = {};
  std::optional<NodeId> of = {};     ///< for role: the node whose role it is; nothing: any
  std::vector<Avoided> avoids = {};  ///< for count and share

  static Selector of_nodes(const std::vector<NodeId>& ascending) {
    Selector selector = {Kind::ids};
    for (const NodeId node : ascending) selector.ranges.push_back({node, node});
    return selector;
  }

  /// Whether any node is selected at random.
  bool random() const { return drawn_anew() || !groups.empty(); }

  /// Whether the nodes are drawn anew for each opening of a fault's window.
  bool drawn_anew() const { return kind == Kind::count || kind == Kind::share; }

  bool is_one_node() const {
    return groups.empty() && ranges.size() == 1 && ranges[0].first == ranges[0].last;
  }

  friend bool operator==(const Selector&, const Selector&) = default;
};

/// Two sides of a cluster. No node is written on both. A node that is on both by chance, or because b is "*",
/// belongs to a: `["0..4", "*"]` is nodes 0 to 4 and all the others, with the initiator.
struct PartitionSides {
  Selector a;
  Selector b;

  friend bool operator==(const PartitionSides&, const PartitionSides&) = default;
};

}  // namespace hearsay::scenario
