#pragma once

// `run` adds runs until the bounds on rates are decided, within a budget. The budget
// counts work, and not time, so that every machine gives the same result.

#include <cstddef>
#include <string>
#include <vector>

#include "cli/runs/suite.hpp"
#include "report/report.hpp"
#include "runner/runner.hpp"

namespace hearsay::cli {

class AddedRuns {
 public:
  /// Both must outlive this object.
  AddedRuns(const std::vector<scenario::Scenario>& scenarios, const RunOptions& options);

  /// How many rates the command judges in all.
  std::size_t rates() const { return rates_; }

  /// Whether a scenario may get more runs than were asked for.
  bool may_add(const scenario::Scenario& scenario) const;

  /// Lets the job of the scenario with this index add runs, and keeps that part of the plan up to date.
  void allow(std::size_t index, runner::Job& job, runner::WorkPlan& plan) const;

  /// Call this with the merged runs of each scenario. It notes whether they were added one by one.
  void settle(const scenario::Scenario& scenario, metrics::Outcome& merged) const;

 private:
  /// Whether the first run is judged as if it were the only one. Further runs then come only if the budget
  /// can give a verdict.
  bool is_costly(const scenario::Scenario& scenario) const;

  const std::vector<scenario::Scenario>& scenarios_;
  const RunOptions& options_;
  std::size_t rates_ = 0;
};

/// Says how long a program needs for the runs that would decide its rates. Its runs so far have `spent` this
/// processor time. The text is empty if no number of runs is missing.
std::string cost_of_decision(const report::Result& result, Duration spent);

}  // namespace hearsay::cli
