#pragma once

// These phases follow the last read. They test whether the cluster comes to rest, and whether new writes
// arrive. Where a check is in doubt, they compare the cluster with one without faults.

#include <optional>

#include "checks/judging/flood.hpp"
#include "harness/answers.hpp"
#include "harness/stepper.hpp"

namespace hearsay::harness {

class AfterTheRead : protected Stepper {
 protected:
  AfterTheRead(const scenario::Scenario& scenario, engine::Observer& observer, Transcript* transcript)
      : Stepper(scenario, observer, transcript), answers_(unobserved_runs(observer, transcript != nullptr)) {
    if (may_flood()) world_.history().tell(flood_meter_);
  }

  /// A late write may be a number that the program has made itself. A run with one write shows that.
  void look_for_own_numbers();

  void rest();
  void write_again();

  /// Tells the checks what the cluster does without faults, if they still need that.
  void add_last_reference();

  /// A run without faults uses only these two parts of `write_again`.
  void write_once();
  void await_arrivals(Duration wait, std::uint32_t min_writes, bool needs_all);

  bool is_answer() const { return limits_.asks == scenario::Asks::least; }

  Answers answers_;
  bool has_ended_early_ = false;

 private:
  /// Adds a failure once a flood is plain, or has spent the budget of the run.
  void stepped() override;

  bool may_flood() const;
  NodeId nodes_joined();
  NodeId nodes_up();
  bool has_new_failure();
  bool needs_last_writes();
  bool has_sampled_delivery();
  Duration patience_with(const metrics::FindingKind& kind);
  std::optional<history::FaultFreeReference> traffic_without_faults(NodeId nodes, bool has_writes,
                                                                    std::optional<std::uint64_t> budget = {});
  std::optional<Duration> time_to_count(const metrics::FindingKind& kind);
  void await_writers();
  void repeat_workload();
  void compare_delay(Duration wait);
  void measure_fault_free_writes(Duration wait);

  std::optional<history::FaultFreeWrites> fault_free_writes_;
  checks::FloodMeter flood_meter_{world_.history(), world_.commit_counter().messages()};
};

}  // namespace hearsay::harness
