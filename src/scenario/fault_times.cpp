#include "scenario/fault_times.hpp"

#include <algorithm>
#include <cmath>

namespace hearsay::scenario {
namespace {

/// Returns how many of the cluster's `nodes` a selector picks. If that is known only during the run, as for a
/// role or a named set of random nodes, returns an upper bound.
NodeId count_selected(const Selector& selector, NodeId nodes) {
  if (selector.count > 0) return selector.count;
  if (selector.kind == Selector::Kind::share)
    return static_cast<NodeId>(std::max(1L, std::lround(selector.share * nodes)));
  if (selector.kind != Selector::Kind::ids || selector.random()) return nodes;
  NodeId count = 0;
  for (const NodeRange range : selector.ranges) count += range.last - range.first + 1;
  return count;
}

/// For a rolling fault, which takes down `turns` nodes one after the other, returns the time from when the
/// first goes down until the last does. Returns 0 for other faults. `waits` is the extra time per node,
/// beyond its downtime and the pause before the next node (`FaultTraits::gap`).
Duration time_to_last_turn(const Fault& fault, std::int64_t turns, Duration waits = 0) {
  const std::optional<Duration> gap = fault.traits().gap;
  return gap ? (turns - 1) * (longest_downtime(fault).value_or(0) + *gap + waits) : 0;
}

Duration finite(Duration length) { return length == kNever ? 0 : length; }

}  // namespace

std::optional<Duration> longest_downtime(const Fault& fault) {
  const std::optional<DurationModel> downtime = fault.traits().downtime;
  if (!downtime) return {};
  return downtime->high == kNever ? RandomDuration(*downtime).max() : downtime->high;
}

std::int64_t count_turns(const Fault& fault, NodeId nodes) {
  const FaultTraits traits = fault.traits();
  if (!traits.gap || traits.nodes == nullptr) return 1;  // An invalid fault may have no `nodes`.
  return std::max<NodeId>(count_selected(*traits.nodes, nodes), 1);
}

Duration length_of_turn(const Fault& fault) {
  if (fault.window.length != kNever || fault.traits().strikes_at_random) return fault.window.length;
  return longest_downtime(fault).value_or(kNever);
}

Duration length_of_opening(const Fault& fault, NodeId nodes) {
  const Duration turn = length_of_turn(fault);
  return turn == kNever ? kNever : turn + time_to_last_turn(fault, count_turns(fault, nodes));
}

Duration time_until_done(const Fault& fault, NodeId nodes) {
  return finite(fault.window.length) + time_to_last_turn(fault, count_turns(fault, nodes)) +
         longest_downtime(fault).value_or(0);
}

Tick latest_end(const Fault& fault, NodeId nodes, Duration start_within) {
  const FaultTraits traits = fault.traits();
  const RandomTimes spread = fault.spread.value_or(RandomTimes{fault.window});
  const Window& window = spread.earliest;
  Tick end = window.at + (spread.keeps_end ? 0 : spread.at) +
             (window.length == kNever ? 0 : window.length + spread.length);
  if (fault.when) end += fault.when->after + finite(fault.when->within);
  if (traits.repeats_per_node) end += std::max<Tick>(nodes - Tick{2}, 0) * window.every;
  const Duration waits = traits.grace.value_or(0) + (traits.waits_for_ready ? start_within : 0);
  return end + time_to_last_turn(fault, nodes, waits) + longest_downtime(fault).value_or(0) + waits;
}

}  // namespace hearsay::scenario
