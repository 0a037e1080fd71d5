#include "scenario/phase.hpp"

#include <algorithm>
#include <cmath>

namespace hearsay::scenario {
namespace {

/// Returns how many nodes a selector names. For a role or a random group, that is an upper bound.
NodeId count_selected(const Selector& selector, NodeId nodes) {
  if (selector.count > 0) return selector.count;
  if (selector.kind == Selector::Kind::share)
    return static_cast<NodeId>(std::max(1L, std::lround(selector.share * nodes)));
  if (selector.kind != Selector::Kind::ids || selector.random()) return nodes;
  NodeId count = 0;
  for (const NodeRange range : selector.ranges) count += range.last - range.first + 1;
  return count;
}

/// A fault that acts at instants has a window without end, and undoes what it did after a time. With a gap,
/// it takes one node after the other.
Window window_of(const Fault& fault, NodeId nodes) {
  Window window = fault.window;
  const std::optional<Duration> down = longest_downtime(fault);
  if (window.length != kNever || fault.has("rate") || !down) return window;
  window.length = *down;
  if (fault.has("gap")) window.length += (turns_of(fault, nodes) - 1) * (*down + fault.get<Duration>("gap"));
  return window;
}

}  // namespace

std::int64_t turns_of(const Fault& fault, NodeId nodes) {
  if (!fault.has("gap") || !fault.has("nodes")) return 1;  // A fault with an error may lack its nodes.
  return std::max<NodeId>(count_selected(fault.get<Selector>("nodes"), nodes), 1);
}

std::vector<Phase> phases(const Scenario& scenario) {
  std::vector<Phase> all;
  const RunConfig& run = scenario.run;
  if (run.warmup > 0) all.push_back({std::string(kWarmup), {.at = 0, .length = run.warmup}});
  if (run.settle > 0 && scenario.publish.versions != kEndless)
    all.push_back({std::string(kSettle), {.at = settles_from(scenario)}});
  for (const Fault& fault : scenario.faults)
    all.push_back({fault.name, window_of(fault, scenario.cluster.nodes)});
  return all;
}

}  // namespace hearsay::scenario
