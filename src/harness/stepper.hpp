#pragma once

// Moves the world of a run through time, step by step. It stops when the run is interrupted, has spent its
// budget, or has shown all that it was made for. phases.cpp says until when.

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/program_run.hpp"
#include "harness/timeout.hpp"

namespace hearsay::harness {

class Stepper {
 protected:
  /// See ProgramRun.
  Stepper(const scenario::Scenario& scenario, engine::Observer& observer, Transcript* transcript)
      : scenario_(scenario), observer_(observer), world_(scenario, observer, transcript) {}

  virtual ~Stepper() = default;

  /// Hears of each step.
  virtual void stepped() = 0;

  Tick now() const { return world_.now(); }
  bool goes_on() { return !interrupted_ && !has_failed_ && !world_.found().cut_short; }

  bool has_spent_budget() {
    return scenario_.clients.budget && world_.found().work > *scenario_.clients.budget + extra_budget_;
  }

  /// Goes on until `end`, or until the time that `may_end` returns.
  void step_until(Tick end, auto may_end) {
    for (Tick until = 0; goes_on() && (until = std::min(end, may_end())) > now();) {
      world_.step(until);
      watch();
    }
  }

  void step_until(Tick end) {
    step_until(end, [] { return kNever; });
  }

  /// The same for what programs must answer. In real time, they get longer than `max` while they compute.
  void await(Duration max, auto may_end) {
    Timeout timeout(max, now());
    const auto work = [this] { return world_.cluster().is_virtual() ? 0 : world_.cluster().work(); };
    step_until(kNever,
               [&] { return timeout.is_over(now(), work) ? 0 : std::min(timeout.next(), may_end()); });
  }

  /// Announces a failure that no later answer can take back. Time may mend some, unless the run `has_waited`.
  void announce_failure(const checks::JudgedFindings& judged_findings, bool has_waited);

  /// Lets the cluster idle before time 0.
  void idle_until(Tick end);

  /// Whether a run that may end early has shown what it was made for.
  bool has_what_it_wants(const checks::JudgedFindings& judged_findings) const;

  /// Adds a finding that counts as a crash.
  void note(const std::string& text, const metrics::FindingKind& kind, NodeId node,
            std::vector<metrics::Symptom> symptoms);

  const scenario::Scenario& scenario_;
  const scenario::RunLimits& limits_ = scenario_.plan.limits;
  engine::Observer& observer_;
  ProgramRun world_;
  Tick last_ = scenario::last_deadline(scenario_);  // the load ends then at the latest
  Tick expected_end_ = 0;           // The run ends about then, if the cluster recovers at once.
  std::uint64_t extra_budget_ = 0;  // for waits beyond the quiet time
  bool interrupted_ = false;
  bool has_failed_ = false;  // so that the run cannot go on

 private:
  void watch();
  std::optional<scenario::TrafficLimit> traffic_limit() const;
  std::uint64_t sent_since_start();
  void end_at(const scenario::TrafficLimit& limit);

  std::optional<scenario::TrafficLimit> limit_ = traffic_limit();
  std::uint64_t sent_before_idle_ = 0;
  std::chrono::steady_clock::time_point next_progress_;
  std::size_t findings_seen_ = 0;
};

}  // namespace hearsay::harness
