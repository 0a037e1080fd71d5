#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.hpp"

namespace hearsay::scenario {

/// The nodes from `first` to `last`, inclusive.
struct NodeRange {
  NodeId first;
  NodeId last;

  friend bool operator==(const NodeRange&, const NodeRange&) = default;
};

struct Selector;

/// Nodes that a random selection picks only if no others are left. See apart.hpp.
struct Avoided {
  std::shared_ptr<const Selector> nodes;
  /// The name of the fault that `nodes` belongs to, if their random draw depends on that name. Otherwise
  /// empty.
  std::string fault = {};

  /// Always true. This data is derived from the rest of the scenario, so it must not affect the comparison of
  /// selectors.
  friend bool operator==(const Avoided&, const Avoided&) { return true; }
};

/// A named group of random nodes. It is drawn once per run, with a random key from its name, so it has the
/// same nodes wherever it is used.
struct RandomGroup {
  std::string name;
  std::uint32_t count = 0;  ///< The number of nodes, or 0 if `share` is used.
  double share = 0;         ///< The fraction of all nodes, in (0, 1].
  std::vector<Avoided> avoids = {};

  friend bool operator==(const RandomGroup&, const RandomGroup&) = default;
};

/// A set of nodes as the scenario specifies it. The fault layer resolves the random kinds during the run.
struct Selector {
  enum class Kind {
    all,        ///< "*": every node, and also the initiator if senders are selected.
    initiator,  ///< "initiator".
    ids,        ///< 3, "0..9", [1, 4] or group names: the union of `ranges` and `groups`.
    count,      ///< { count = 2 }: that many random nodes.
    share,      ///< { share = "10%" }: a random tenth of the nodes, rounded to nearest, but at least one.
    role,  ///< { role = "replica", of = 2, count = 1 }: the nodes that have the role when the fault starts.
  };

  Kind kind = Kind::all;
  std::vector<NodeRange> ranges = {};  ///< For `ids`: sorted, disjoint ranges of valid nodes.
  /// For `count`: the number of nodes. For `role`: the maximum number, or 0 for all.
  std::uint32_t count = 0;
  double share = 0;  ///< For `share`: a fraction in (0, 1].
  /// For `ids`: the named groups whose nodes are random. Named groups that list their nodes are expanded into
  /// `ranges`.
  std::vector<RandomGroup> groups = {};

  std::string role = {};
  /// For `role`: the node that the role relates to, such as a replica's primary. Not set means any.
  std::optional<NodeId> of = {};
  std::vector<Avoided> avoids = {};  ///< For `count` and `share`: the nodes to avoid.

  static Selector of_nodes(const std::vector<NodeId>& ascending) {
    Selector selector = {Kind::ids};
    for (const NodeId node : ascending) selector.ranges.push_back({node, node});
    return selector;
  }

  /// Whether any node is selected at random.
  bool random() const { return drawn_anew() || !groups.empty(); }

  /// Whether the nodes are drawn again each time that the fault's window opens.
  bool drawn_anew() const { return kind == Kind::count || kind == Kind::share; }

  bool is_one_node() const {
    return groups.empty() && ranges.size() == 1 && ranges[0].first == ranges[0].last;
  }

  friend bool operator==(const Selector&, const Selector&) = default;
};

/// The two sides of a partition. The file cannot list a node on both. A node that is on both by a random
/// draw, or because `b` is "*", belongs to `a`. So `["0..4", "*"]` separates nodes 0 to 4 from all other
/// nodes and the initiator.
struct PartitionSides {
  Selector a;
  Selector b;

  friend bool operator==(const PartitionSides&, const PartitionSides&) = default;
};

}  // namespace hearsay::scenario
