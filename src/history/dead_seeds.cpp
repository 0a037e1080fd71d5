#include "history/dead_seeds.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

namespace hearsay::history {
namespace {

/// Finds the stranded nodes: those that cannot reach the cluster through their seed nodes.
class SeedChains {
 public:
  /// Starts with every node that has seeds marked as stranded, and then removes the nodes that can rejoin
  /// until nothing changes. Nodes that name only each other therefore stay stranded.
  SeedChains(const std::vector<std::vector<NodeId>>& seeds, const History& history)
      : seeds_(seeds), history_(history) {
    for (NodeId node = 0; node < seeds.size(); ++node)
      if (!seeds[node].empty()) stranded_.insert(node);
    while (std::erase_if(stranded_, [this](NodeId node) { return can_rejoin(node); }) > 0) {
    }
  }

  std::vector<Hint> hints() const {
    std::vector<Hint> all;
    for (const NodeId node : stranded_)
      if (const std::vector<NodeId> ends = dead_ends_of(node); !ends.empty() && is_apart(node))
        all.push_back({node, Hint::About::seeds, text_of(node, ends), {}, ends});
    return all;
  }

 private:
  bool was_dead_for(NodeId node, NodeId seed) const {
    const NodeChange& end = history_.lifecycles().last_end(seed);
    return !history_.lifecycles().runs(seed) && end.is_killed() && !end.is_restarted &&
           end.at <= history_.lifecycles().of(node).started;
  }

  bool knows(NodeId node, NodeId other) const {
    return other != node && history_.is_up(node) && history_.is_up(other) && history_.sees_alive(node, other);
  }

  /// Whether `node` has a way into the cluster: it sees a peer alive that is not stranded, or it has a usable
  /// seed. A seed that is up is usable until `node` has met it, even if that seed is stranded itself.
  bool can_rejoin(NodeId node) const {
    for (NodeId other = 0; other < history_.nodes(); ++other)
      if (knows(node, other) && !stranded_.contains(other)) return true;
    return std::ranges::any_of(seeds_[node], [&](NodeId seed) {
      return !was_dead_for(node, seed) &&
             (!stranded_.contains(seed) || (history_.is_up(seed) && !knows(node, seed)));
    });
  }

  /// Whether `node` does not see some running member alive, or sees no peer at all. If the stranded nodes
  /// have all met each other and no other member is up, they are the cluster, and need no tolerance.
  bool is_apart(NodeId node) const {
    bool knows_any = false;
    for (NodeId other = 0; other < history_.nodes(); ++other) {
      if (other != node && history_.is_up(other) && history_.node_requirements(other).is_member &&
          !knows(node, other))
        return true;
      knows_any |= knows(node, other);
    }
    return !knows_any;
  }

  std::vector<NodeId> dead_ends_of(NodeId node) const {
    std::set<NodeId> dead;
    std::vector chain = {node};
    for (std::size_t i = 0; i < chain.size(); ++i)
      for (const NodeId seed : seeds_[chain[i]]) {
        if (was_dead_for(chain[i], seed))
          dead.insert(seed);
        else if (!std::ranges::contains(chain, seed))
          chain.push_back(seed);
      }
    return {dead.begin(), dead.end()};
  }

  std::string text_of(NodeId node, const std::vector<NodeId>& dead) const {
    if (dead != seeds_[node])
      return fmt::format("its seeds lead only to the dead node{} {}", dead.size() == 1 ? "" : "s",
                         fmt::join(dead, ", "));
    return dead.size() == 1 ? fmt::format("its only seed, node {}, is dead", dead.front())
                            : fmt::format("its seeds, nodes {}, are dead", fmt::join(dead, ", "));
  }

  const std::vector<std::vector<NodeId>>& seeds_;
  const History& history_;
  std::set<NodeId> stranded_;
};

}  // namespace

std::vector<Hint> hints_on_dead_seeds(const std::vector<std::vector<NodeId>>& seeds, const History& history) {
  return SeedChains(seeds, history).hints();
}

}  // namespace hearsay::history
