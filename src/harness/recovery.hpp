#pragma once

// The recovery period: after the faults of a round or of the whole run have ended, Hearsay waits for the
// cluster to become correct and to stay so. Then a final read decides what each node has.
// scenario/run_limits.hpp has the rules for how long these waits are.

#include <algorithm>
#include <cstdint>

#include "checks/wait.hpp"
#include "harness/stepper.hpp"

namespace hearsay::harness {

class Recovery {
 public:
  /// All arguments must outlive this object.
  Recovery(const scenario::Scenario& scenario, ProgramWorld& world, Stepper& stepper)
      : scenario_(scenario), world_(world), stepper_(stepper), pace_(transport_of(scenario).pace(scenario)) {}

  // ---- Between two rounds.

  /// Waits until the cluster is correct, at most for the recovery period. A violation that remains counts as
  /// a failure. Returns false if the run has no further round; its recovery period is then used up.
  bool wait_for_next_round();

  /// Call this when the next round has begun.
  void note_round_start();

  // ---- After the last round, in this order.

  /// Waits until the cluster has been correct for the stability window, at most for the recovery period. A
  /// node that is still starting then gets `start_within` more, and fails if it is not ready. The faults
  /// ended at `fault_free_since`.
  void wait(Tick fault_free_since);

  /// Reads the state of each node. A node that gives no answer, or an error, is asked again.
  void read();

  /// A failure that appears only at the final read has had no time to recover. So it gets one more recovery
  /// period, and one more read.
  void wait_for_late_failure();

  /// Gives the writes from before the last restart of a node the rest of the recovery period. This comes
  /// last, so that these writes do not count as late in the rates.
  void await_earlier_writes();

  /// A check may have been satisfied only just before the recovery period ended. The run continues until it
  /// has been so for the whole stability window, or until it is violated again.
  void complete_stability_window();

  /// After the checks have concluded: continues for as long as `clients.watch` or a check asks.
  void keep_watching();

  /// Whether the run has skipped the stability window. It then skips most phases after the final read, too.
  bool has_ended_early() const { return has_ended_early_; }

 private:
  Tick now() const { return world_.now(); }
  bool settle();
  void take_sample(checks::RecoveryWait& wait, Tick began);
  void recheck(std::uint64_t polls);
  void end_early();
  void watch_until_correct(Duration recovery_period);
  bool shortens_wait(Duration waited);

  const scenario::Scenario& scenario_;
  ProgramWorld& world_;
  Stepper& stepper_;
  PhaseTiming pace_;
  Duration poll_interval_ = std::min(scenario_.clients.recheck.value_or(kSecond), kSecond);
  Tick round_began_ = 0;
  std::uint64_t work_before_round_ = 0;
  Tick fault_free_since_ = 0;
  Tick wait_began_ = 0;
  Tick watched_until_ = 0;
  bool has_time_left_ = false;  // The last wait ended before its limit, because the cluster was correct.
  bool has_ended_early_ = false;
};

}  // namespace hearsay::harness
