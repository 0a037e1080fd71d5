#pragma once

// The phase in which clients write and faults act. It consists of one or more rounds. Between two rounds the
// cluster must recover, and all later times of the scenario are postponed by the length of that wait.

#include <cstddef>

#include "harness/recovery.hpp"

namespace hearsay::harness {

class LoadPhase {
 public:
  /// All arguments must outlive this object.
  LoadPhase(const scenario::Scenario& scenario, ProgramWorld& world, Stepper& stepper, Recovery& recovery);

  void run();

  /// When the last fault window closes. For faults that repeat or never end, this may be after the end of the
  /// run.
  Tick fault_free_since() const { return fault_free_since_; }

 private:
  Tick now() const { return world_.now(); }
  void play_round();
  Tick earliest_end();
  void follow_own_messages();
  void keep_to_schedule(std::size_t round);
  void postpone(Tick after, Duration pause);

  const scenario::Scenario& scenario_;
  ProgramWorld& world_;
  Stepper& stepper_;
  Recovery& recovery_;
  PhaseTiming timing_ = transport_of(scenario_).pace(scenario_);
  Tick writes_end_ = static_cast<Tick>(scenario_.publish.versions) * scenario_.publish.interval;
  Tick lasts_until_ = 0;                            // Earliest end of the phase.
  Tick last_ = scenario::last_deadline(scenario_);  // Latest end of the phase.
  Tick fault_free_since_ = 0;
};

}  // namespace hearsay::harness
