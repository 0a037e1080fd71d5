#pragma once

// Finds the pairs of nodes that faults have cut off from each other. A node that declares an unreachable peer
// dead is correct, so that does not count as a membership error.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "faults/fault_layer.hpp"
#include "faults/selection.hpp"
#include "faults/traffic_filter.hpp"
#include "faults/window.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::faults {

class Cuts {
 public:
  /// `faults` must outlive this object.
  Cuts(const scenario::Scenario& scenario, FaultLayer& faults) : faults_(faults) {
    replace(scenario.faults, scenario);
  }

  /// Call this when the fault layer has replaced all its faults by `rules`.
  void replace(const std::vector<scenario::Fault>& rules, const scenario::Scenario& scenario) {
    drops_.clear();
    for (const scenario::Fault& fault : rules) add(fault, scenario);
  }

  /// Call this when the fault layer has opened a further fault. Records the fault only if it is a `drop` of
  /// 100% of the messages. Partitions need no record, since `FaultLayer::cuts` reports them.
  void add(const scenario::Fault& fault, const scenario::Scenario& scenario) {
    const bool drops_all = fault.drops_uniformly() && fault.is("what", "request") &&
                           fault.has("probability") && fault.get<double>("probability") == 1;
    if (!drops_all || fault.limit || TrafficFilter(fault).is_narrow() || scenario::has_trigger(fault)) return;
    const Context context = context_of(fault, scenario.seed, scenario.cluster.nodes);
    drops_.push_back({Window(fault.window), {fault.from, context, "from"}, {fault.to, context, "to"}});
  }

  /// Whether a partition, or a drop of all messages, cuts at least one direction between two nodes.
  bool separate(NodeId one, NodeId other, Tick now) { return cut(one, other, now) || cut(other, one, now); }

 private:
  struct Drop {
    Window window;
    NodeSelection from;
    NodeSelection to;
  };

  bool cut(NodeId from, NodeId to, Tick now) {
    return faults_.cuts(from, to, now) || std::ranges::any_of(drops_, [&](Drop& drop) {
             const std::optional<std::uint64_t> opening = drop.window.opening(now);
             return opening && drop.from.matches(from, *opening) && drop.to.matches(to, *opening);
           });
  }

  FaultLayer& faults_;
  std::vector<Drop> drops_;
};

}  // namespace hearsay::faults
