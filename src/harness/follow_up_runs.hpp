#pragma once

// Makes the runs that answer questions, remembers them, and counts their work.

#include <map>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "checks/error_lines.hpp"
#include "checks/evaluation/same_failure.hpp"
#include "harness/execution_result.hpp"
#include "history/tolerances.hpp"

namespace hearsay::harness {

class FollowUpRuns {
 public:
  explicit FollowUpRuns(RunOnce run) : run_(std::move(run)) {}

  /// Takes a scenario from follow_ups.hpp. A yardstick with a fixed seed is measured once for all runs of the
  /// process.
  ExecutionResult to(const scenario::Scenario& follow_up);

  /// These two answer each question about `parent` once, so all calls must pass the same scenario. Their
  /// findings name the faults by their places in it. A dead bootstrap node stays alive in the first.
  const checks::ControlResult& without_tolerances(const scenario::Scenario& parent,
                                                  std::span<const history::Tolerance> tolerances);
  const checks::ControlResult& without_faults(const scenario::Scenario& parent,
                                              const std::set<FaultId>& gone);

  /// The control runs that these two have made.
  std::vector<const checks::LoggedControl*> controls() const;

  /// Adds the work and the waits that the answers have needed.
  void report(metrics::ProgramResult& run_result) const;

 private:
  /// The faults that a run lacks, and those that it has without their excuse.
  using Changes = std::pair<std::set<FaultId>, std::set<FaultId>>;

  ExecutionResult attempt(const scenario::Scenario& follow_up) const;
  ExecutionResult shared(const scenario::Scenario& reference_scenario);
  const checks::ControlResult& control(const scenario::Scenario& parent, const Changes& changes,
                                       const scenario::Scenario& follow_up);

  RunOnce run_;
  std::map<Changes, checks::LoggedControl> controls_;
  metrics::SearchEffort effort_;
};

}  // namespace hearsay::harness
