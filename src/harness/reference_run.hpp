#pragma once

// A reference run has no faults and no verdict. It takes one measurement of what is normal for a program,
// such as its traffic. The checks of the main run compare against that measurement.

#include <optional>
#include <vector>

#include "harness/execution.hpp"

namespace hearsay::harness {

class ReferenceRun final : private history::Observer {
 public:
  /// Both arguments must outlive this object. `execution` must not be stepped after this object is destroyed,
  /// since its history may still have this object as an observer.
  ReferenceRun(const scenario::Scenario& scenario, Execution& execution)
      : scenario_(scenario), execution_(execution) {}

  /// Takes the measurement that `RunLimits::reference_kind` selects. The result is empty after an
  /// interruption.
  Measurements measure();

 private:
  Tick now() const { return world_.now(); }
  void start() { execution_.start(workload::idle_time(scenario_)); }
  void run_workload(Duration idle);
  void observe(const history::HistoryEvent& record) override;
  std::optional<NodeId> count_writers();
  std::optional<history::FaultFreeWrites> measure_writes();
  std::optional<history::Ambiguity> read_own_numbers();
  std::optional<PersistenceEvidence> watch_disks();
  std::optional<history::FaultFreeReference> measure_traffic();

  const scenario::Scenario& scenario_;
  Execution& execution_;
  ProgramWorld& world_ = execution_.world();
  Stepper& stepper_ = execution_.stepper();
  std::vector<metrics::ResourceUsage> usages_;
};

}  // namespace hearsay::harness
