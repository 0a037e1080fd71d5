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
      : scenario_(scenario),
        world_(world),
        stepper_(stepper),
        timing_(transport_of(scenario).pace(scenario)) {}

  // ---- Between two rounds.

  /// Waits until the cluster is correct, at most for the recovery period. A violation that remains counts as
  /// a failure. Returns false if no further round may start; the final wait is then skipped, too.
  bool wait_for_next_round();

  /// Call this when the next round has begun.
  void note_round_start();

  // ---- After the last round, in this order.

  /// Waits until the cluster has been correct for the stability window, at most for the recovery period. A
  /// node that is still starting then gets another `start_within`, and fails if it is not ready by then.
  /// `fault_free_since` is when the faults ended.
  void wait(Tick fault_free_since);

  /// Makes the final read of each node's state. It is retried for a node that returns an error or no
  /// response.
  void read();

  /// If a failure appeared only around the final read, it has had no time to recover. The cluster then gets
  /// one more recovery period, and one more final read.
  void wait_for_late_failure();

  /// If writes that were made before some node's last restart are still missing, waits for them for the rest
  /// of the recovery period, and repeats the final read. This wait comes after the others, so that the commit
  /// rate can leave these writes out instead of counting them as late.
  void await_earlier_writes();

  /// A check may have become satisfied only just before the recovery period ended. Continues the run until
  /// the check has been satisfied for the whole stability window, or is violated again.
  void complete_stability_window();

  /// After the final checks, keeps the cluster running until the minimum time that the scenario sets in
  /// `clients.watch`, or for as long as a check asks to observe it.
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
  PhaseTiming timing_;
  Duration poll_interval_ = std::min(scenario_.clients.recheck.value_or(kSecond), kSecond);
  Tick round_began_ = 0;
  std::uint64_t work_before_round_ = 0;
  Tick fault_free_since_ = 0;
  Tick wait_began_ = 0;
  Tick watched_until_ = 0;
  // Whether the last wait ended before its limit because the cluster was correct.
  bool has_time_left_ = false;
  bool has_ended_early_ = false;
};

}  // namespace hearsay::harness
