#pragma once

// These phases follow the last read. They test whether the cluster comes to rest, and whether new writes
// arrive. Where a check is in doubt, they compare the cluster with one without faults.

#include <optional>

#include "programs/second_runs.hpp"
#include "programs/stepper.hpp"

namespace hearsay::programs {

class AfterTheRead : protected Stepper {
 protected:
  AfterTheRead(const scenario::Scenario& scenario, engine::Observer& observer, Transcript* transcript,
               RunOnce run_control)
      : Stepper(scenario, observer, transcript), second_runs_(scenario, std::move(run_control)) {}

  void rest();
  void write_again();

  /// A run without faults uses only these two parts of `write_again`.
  void write_once();
  void await_arrivals(Duration wait, std::uint32_t least_writes, bool needs_all);

  const scenario::Haste& haste_ = scenario_.programs.haste;
  SecondRuns second_runs_;
  bool has_ended_early_ = false;

 private:
  NodeId nodes_up();
  bool has_new_failure();
  bool needs_last_writes();
  bool has_sampled_delivery();
  Duration patience_with(const measure::Flaw& flaw);
  std::optional<Duration> lesson_on(const measure::Flaw& flaw);
  void await_writers();
  void repeat_workload();
  void compare_delay(Duration wait);
  void measure_calm_writes(Duration wait);

  std::optional<history::CalmWrites> calm_writes_;
};

}  // namespace hearsay::programs
