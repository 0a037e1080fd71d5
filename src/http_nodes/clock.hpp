#pragma once

// The scenario clock follows the wall clock, but never runs more than `kSlack` ahead of the oldest work that
// is due. So a busy machine makes a run longer, and adds at most `kSlack` to each hop. Network emulators call
// this time dilation.

#include <deque>

#include "base/time.hpp"

namespace hearsay::http_nodes {

inline constexpr Duration kSlack = kMillisecond;

/// The most waiting time that `make_up_for_wait` recovers. Even on an idle machine, a burst of messages stops
/// the clock briefly. Without recovering that time, every run would take longer in wall time than in scenario
/// time.
inline constexpr Duration kMaxMakeUp = 20 * kMillisecond;

class ScenarioClock {
 public:
  /// Advances the clock, and returns the scenario time. `wall` is the wall time since the start. `oldest_due`
  /// is when the oldest unfinished work was or will be due. If it is `kNever`, the clock does not wait. The
  /// clock never goes back.
  Tick advance(Tick wall, Tick oldest_due);

  /// Jumps ahead to `at`, unless the clock has passed it.
  void skip_to(Tick at);

  /// Call this when no work is due before `idle_until`. Skips as much of that idle time as the clock has
  /// recently spent waiting.
  void make_up_for_wait(Tick idle_until);

  /// How long the clock has stood still in total, minus the time that `make_up_for_wait` has recovered.
  Duration waited() const { return waited_ - caught_up_; }

  /// Returns the wall time that has passed between when the clock showed `due` and the last `advance`. That
  /// is how late work is that was due at `due`.
  Duration lag(Tick due) const;

 private:
  struct Stop {
    Tick at;
    Duration waited_before;
  };

  Tick wall_ = 0;
  Tick now_ = 0;
  Duration waited_ = 0;
  Duration caught_up_ = 0;
  Duration to_make_up_ = 0;
  std::deque<Stop> stops_;  // The clock's stops within the last `kSlack` of scenario time, in order.
};

}  // namespace hearsay::http_nodes
