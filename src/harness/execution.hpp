#pragma once

// One execution of a scenario on one cluster, from starting the nodes to the result. `Execution::run` lists
// the phases.

#include <optional>

#include "harness/execution_result.hpp"
#include "harness/load_phase.hpp"
#include "harness/new_writes_phase.hpp"
#include "harness/recovery.hpp"
#include "harness/stepper.hpp"

namespace hearsay::harness {

class Execution {
 public:
  /// See `ProgramWorld` for the arguments.
  Execution(const scenario::Scenario& scenario, engine::Observer& observer, Transcript* transcript);

  /// Runs all phases. Throws CannotRun if the cluster does not form.
  ExecutionResult run();

  // ---- Building blocks for reference runs, which have different phases. See reference_run.hpp.

  /// Starts all nodes, waits until the cluster has formed, and lets it idle for `idle`. If the cluster does
  /// not form, the description is probably wrong, so this throws `CannotRun`. But if a node has crashed or a
  /// check has failed by then, the run stops with that finding instead.
  void start(Duration idle);

  ProgramWorld& world() { return world_; }
  Stepper& stepper() { return stepper_; }
  LoadPhase& load() { return load_; }
  Recovery& recovery() { return recovery_; }
  NewWritesPhase& new_writes() { return new_writes_; }
  const FollowUpRuns& follow_up_runs() const { return follow_up_runs_; }

 private:
  Tick now() const { return world_.now(); }
  void detect_own_numbers();
  void observe_while_undecided();
  void add_last_reference();
  std::optional<history::FaultFreeReference> traffic_without_faults(bool has_writes);
  bool explains_empty_reads();
  std::optional<std::string> why_broken_off();

  const scenario::Scenario& scenario_;
  engine::Observer& observer_;
  ProgramWorld world_;
  FollowUpRuns follow_up_runs_;
  Stepper stepper_{scenario_, observer_, world_, follow_up_runs_};
  Recovery recovery_{scenario_, world_, stepper_};
  LoadPhase load_{scenario_, world_, stepper_, recovery_};
  NewWritesPhase new_writes_{scenario_, world_, stepper_, recovery_, follow_up_runs_};
};

}  // namespace hearsay::harness
