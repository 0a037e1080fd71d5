#pragma once

// The scenario clock follows the wall clock, but never runs more than kSlack ahead of the oldest work that is
// due. So a busy machine makes a run longer, and adds at most the slack to each hop. Network emulators call
// this time dilation.

#include <deque>

#include "base/time.hpp"

namespace hearsay::http_nodes {

inline constexpr Duration kSlack = kMillisecond;

/// A burst of messages stops the clock on an idle machine, too. The clock makes up for so much of that.
inline constexpr Duration kMaxMakeUp = 20 * kMillisecond;

class ScenarioClock {
 public:
  /// Returns the scenario time. `wall` is the wall time since the start. `oldest_due` is when the oldest
  /// unfinished work was or will be due; with kNever, the clock does not wait. The clock never goes back.
  Tick advance(Tick wall, Tick oldest_due);

  /// Jumps ahead to `at`, unless the clock has passed it.
  void skip_to(Tick at);

  /// Nothing is to be done before `idle_until`. Skips as much of that time as the clock has lately waited.
  void make_up_for_wait(Tick idle_until);

  /// How long the clock has stood still, less what it has made up for.
  Duration waited() const { return waited_ - caught_up_; }

  /// The wall time from the instant `due` to the last `advance`, for work that is still unfinished.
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
  std::deque<Stop> stops_;  // those within the last kSlack, in order
};

}  // namespace hearsay::http_nodes
