#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <unordered_map>
#include <vector>

#include "base/bits.hpp"
#include "base/check.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"
#include "faults/node_control.hpp"

namespace hearsay::engine {

/// The effects of faults on the nodes: which are down, paused or slow, and how fast their clocks run. Pauses,
/// slowdowns and clock speeds persist while a node is down.
class NodeStates {
 public:
  explicit NodeStates(NodeId nodes) : down_(nodes) {}

  bool is_up(NodeId node) const { return !down_.test(node); }
  void take_down(NodeId node) { down_.set(node); }
  void bring_up(NodeId node) { down_.clear(node); }

  /// Whether a node handles messages immediately: it is neither paused nor slow.
  bool handles_immediately(NodeId node) const {
    return all_handle_immediately() || (!is_paused(node) && !is_slow(node));
  }
  bool all_handle_immediately() const { return paused_.empty() && slow_.empty(); }
  bool is_paused(NodeId node) const { return paused_.contains(node); }
  bool is_slow(NodeId node) const { return slow_.contains(node); }

  /// Adds a pause to the node, or removes one.
  void pause(NodeId node) { ++paused_[node]; }
  void resume(NodeId node) {
    HEARSAY_CHECK(is_paused(node), "a node that is not paused cannot go on");
    if (--paused_[node] == 0) paused_.erase(node);
  }

  /// Adds a slowdown to the node, or removes it.
  void slow(NodeId node, faults::Slowdown& by) { slow_[node].push_back(&by); }
  void unslow(NodeId node, faults::Slowdown& by) {
    std::vector<faults::Slowdown*>& all = slow_.at(node);
    const auto found = std::ranges::find(all, &by);
    HEARSAY_CHECK(found != all.end(), "a fault removes a slowdown that it has not added");
    all.erase(found);
    if (all.empty()) slow_.erase(node);
  }

  /// How long a slow node needs for the next message, which it begins to handle at `at`.
  Duration next_takes(NodeId node, Tick at) const {
    Duration sum = 0;
    for (faults::Slowdown* slowness : slow_.at(node)) sum += slowness->takes(node, at);
    return sum;
  }

  /// From `now` on the clock of the node runs `factor` times as fast as before.
  void skew(NodeId node, double factor, Tick now) {
    std::vector<double>& factors = clocks_[node].factors;
    factors.insert(std::ranges::upper_bound(factors, factor), factor);
    turn(clocks_[node], now);
  }
  void unskew(NodeId node, double factor, Tick now) {
    std::vector<double>& factors = clocks_.at(node).factors;
    const auto found = std::ranges::find(factors, factor);
    HEARSAY_CHECK(found != factors.end(), "a fault removes a clock skew that it has not added");
    factors.erase(found);
    turn(clocks_[node], now);
  }

  /// `local_time` converts the true time to the time on the node's clock, in microseconds. `when` is its
  /// inverse.
  double local_time(NodeId node, Tick at) const { return segment_at(node, at, &ClockSegment::since).at(at); }
  Tick when(NodeId node, double local_time) const {
    const ClockSegment& turn = segment_at(node, local_time, &ClockSegment::local_time);
    return turn.since + std::llround((local_time - turn.local_time) / turn.speed);
  }

  /// When a timer that the node sets at `at` expires. On a fast clock, a short delay may round to 0. The
  /// timer then takes one microsecond, so that time advances even in a chain of such timers.
  Tick after(NodeId node, Tick at, Duration delay) const {
    if (clocks_.empty() || delay == 0) return at + delay;
    return std::max(at + 1, when(node, local_time(node, at) + static_cast<double>(delay)));
  }

  /// The new time of a timer that was due at `at` before the clock last changed its speed.
  Tick retimed(NodeId node, Tick at) const {
    const std::vector<ClockSegment>& turns = clocks_.at(node).turns;
    HEARSAY_CHECK(turns.size() >= 2, "a timer is rescheduled although its clock has not changed speed");
    return when(node, turns[turns.size() - 2].at(at));
  }

 private:
  /// One segment of a clock's history: from `since` until the next segment, the clock runs at a constant
  /// speed.
  struct ClockSegment {
    Tick since = 0;
    double local_time = 0;
    double speed = 1;

    double at(Tick at) const { return local_time + static_cast<double>(at - since) * speed; }
  };
  struct Clock {
    // Ascending, so that their rounded product does not depend on the order in which they were added.
    std::vector<double> factors = {};
    std::vector<ClockSegment> turns = {ClockSegment{}};  // In order of time.
  };

  static void turn(Clock& clock, Tick now) {
    double speed = 1;
    for (const double factor : clock.factors) speed *= factor;
    ClockSegment& last = clock.turns.back();
    // Merge the changes of one instant.
    if (last.since == now && clock.turns.size() > 1)
      last.speed = speed;
    else
      clock.turns.push_back({now, last.at(now), speed});
  }

  /// Returns the last segment of the node's clock that starts at or before `value`. `by` selects whether
  /// `value` is a true time or a local time.
  template <typename Value>
  const ClockSegment& segment_at(NodeId node, Value value, Value ClockSegment::* by) const {
    static const ClockSegment none;
    const auto clock = clocks_.find(node);
    if (clock == clocks_.end()) return none;
    const auto next = std::ranges::upper_bound(clock->second.turns, value, {}, by);
    return next == clock->second.turns.begin() ? none : *std::prev(next);
  }

  BitSet down_;
  // By node: the number of pauses, the slowdowns, and the clock if it was ever skewed. These maps are never
  // iterated, since their order is not deterministic.
  std::unordered_map<NodeId, std::uint32_t> paused_;
  std::unordered_map<NodeId, std::vector<faults::Slowdown*>> slow_;
  std::unordered_map<NodeId, Clock> clocks_;
};

}  // namespace hearsay::engine
