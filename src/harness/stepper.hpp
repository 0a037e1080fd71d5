#pragma once

// Advances a `ProgramWorld` through time, one instant per call of `ProgramWorld::step`. After each call it
// checks whether the run must stop: because it was interrupted, has spent its work budget, floods the
// network, or has shown the failure that it was started to find.

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>

#include "checks/evaluation/flood.hpp"
#include "harness/follow_up_runs.hpp"
#include "harness/program_world.hpp"
#include "harness/timeout.hpp"

namespace hearsay::harness {

class Stepper {
 public:
  /// All arguments must outlive this object.
  Stepper(const scenario::Scenario& scenario, engine::Observer& observer, ProgramWorld& world,
          FollowUpRuns& follow_up_runs);

  Tick now() const { return world_.now(); }

  /// False once the run must stop. All stepping functions then return immediately.
  bool is_running() const { return !is_interrupted_ && !has_failed_ && !world_.run_result().cut_short; }
  bool is_interrupted() const { return is_interrupted_; }

  void interrupt() { is_interrupted_ = true; }

  /// Stops the run, because a failure leaves nothing to test.
  void stop_at_failure() { has_failed_ = true; }

  /// Allows more work than `clients.budget`, for a wait beyond the recovery period.
  void extend_budget(std::uint64_t work) { extra_budget_ += work; }

  /// The estimated end of the run, if the cluster recovers immediately. It is used only to report progress.
  Tick expected_end() const { return expected_end_; }
  void set_expected_end(Tick end) { expected_end_ = end; }

  /// Advances time until `end`, or until the time that `may_end` returns. `may_end` is called before each
  /// instant.
  void step_until(Tick end, auto may_end) {
    for (Tick until = 0; is_running() && (until = std::min(end, may_end())) > now();) {
      world_.step(until);
      after_step();
    }
  }

  void step_until(Tick end) {
    step_until(end, [] { return kNever; });
  }

  /// Like `step_until`, but for awaiting a response from the programs, with the timeout `max`. In real time,
  /// the timeout is extended while they use the CPU (see `Timeout`).
  void await(Duration max, auto may_end) {
    Timeout timeout(max, now());
    const auto work = [this] { return world_.cluster().is_virtual() ? 0 : world_.cluster().work(); };
    step_until(kNever,
               [&] { return timeout.is_over(now(), work) ? 0 : std::min(timeout.next(), may_end()); });
  }

  /// Advances time until `end` while the formed cluster idles before time 0, and counts its traffic
  /// meanwhile.
  void idle_until(Tick end);

  /// Reports a failure to the observer if no follow-up run can retract it. A liveness failure counts only if
  /// the run `has_waited` for recovery.
  void announce_failure(const checks::EvaluatedFindings& findings, bool has_waited);

  /// Whether the run may end early, because it has shown the failure or captured the stacks that it was
  /// started for.
  bool has_what_it_wants(const checks::EvaluatedFindings& findings) const;

 private:
  void after_step();
  bool has_spent_budget() const;
  std::uint64_t sent_since_start();
  void check_traffic_limit(const scenario::TrafficLimit& limit);
  void check_flood();
  void report_progress();

  const scenario::Scenario& scenario_;
  engine::Observer& observer_;
  ProgramWorld& world_;
  FollowUpRuns& follow_up_runs_;
  checks::FloodMeter flood_meter_;
  std::optional<scenario::TrafficLimit> traffic_limit_;
  bool is_interrupted_ = false;
  bool has_failed_ = false;
  std::uint64_t extra_budget_ = 0;
  std::uint64_t sent_before_idle_ = 0;
  std::size_t findings_seen_ = 0;
  Tick expected_end_ = 0;
  std::chrono::steady_clock::time_point next_progress_;
};

}  // namespace hearsay::harness
