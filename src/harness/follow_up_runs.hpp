#pragma once

// Executes the follow-up runs of follow_ups.hpp, caches their results, and counts their work.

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

  /// Executes `follow_up`, a scenario from follow_ups.hpp, and returns its result. Most reference runs use
  /// seed 1, whatever the seed of the main run. Each of those is executed only once per process, and its
  /// measurements are shared.
  ExecutionResult to(const scenario::Scenario& follow_up);

  /// Returns the result of a control run of `parent` in which `tolerances` do not arise. Each fault that
  /// caused one of them is removed, or changed so that a node that it takes down keeps its address and files.
  /// A fault that killed the bootstrap node is always removed.
  ///
  /// This function and `without_faults` cache their results by the removed and changed faults alone, so all
  /// calls must pass the same `parent`. The findings in the result use the fault ids of `parent`.
  const checks::ControlResult& without_tolerances(const scenario::Scenario& parent,
                                                  std::span<const history::Tolerance> tolerances);
  /// Returns the control run of `parent` without the faults `gone`.
  const checks::ControlResult& without_faults(const scenario::Scenario& parent,
                                              const std::set<FaultId>& gone);

  /// The control runs that `without_tolerances` and `without_faults` have made so far.
  std::vector<const checks::LoggedControl*> controls() const;

  /// Adds the work of the follow-up runs to `run_result`, and the longest recovery period that a control run
  /// needed.
  void report(metrics::ProgramResult& run_result) const;

 private:
  /// The cache key of a control run: the faults that are removed, and those that are changed so that they
  /// cause no tolerance.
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
