#pragma once

// Decides how many runs `hearsay run` adds, so that expectations on rates get a statistical verdict. The
// budget counts work instead of wall time, so that every machine gives the same result.

#include <cstddef>
#include <string>
#include <vector>

#include "cli/runs/suite.hpp"
#include "report/report.hpp"
#include "runner/runner.hpp"

namespace hearsay::cli {

class AddedRuns {
 public:
  /// Both arguments must outlive this object.
  AddedRuns(const std::vector<scenario::Scenario>& scenarios, const RunOptions& options);

  /// Returns the number of expectations on rates in all scenarios of the command.
  std::size_t rates() const { return rates_; }

  /// Whether runs may be added to this scenario automatically.
  bool may_add(const scenario::Scenario& scenario) const;

  /// Configures `job`, for the scenario with this index, to add runs until each expectation on a rate has a
  /// verdict, or the budget is spent. The job then keeps updating the scenario's expected number of runs in
  /// `plan`, which estimates the remaining time.
  void allow(std::size_t index, runner::Job& job, runner::WorkPlan& plan) const;

  /// Corrects `merged.sequential` after all runs of a scenario. That flag says that runs were added until the
  /// result was clear, which the statistics must allow for. The runner sets it whenever runs could have been
  /// added. For a scenario that `is_expensive`, this function clears it again if there was only one run.
  void correct_sequential_flag(const scenario::Scenario& scenario, metrics::Outcome& merged) const;

 private:
  /// Whether the scenario's runs are expensive (live nodes or programs) and have a budget. Its first run is
  /// then evaluated as if it were the only one, and runs are added only if the budget suffices for a verdict.
  bool is_expensive(const scenario::Scenario& scenario) const;

  const std::vector<scenario::Scenario>& scenarios_;
  const RunOptions& options_;
  std::size_t rates_ = 0;
};

/// For an inconclusive result of a program, returns a sentence on how many runs, and how much processor time,
/// would decide its rates. `spent` is the processor time of the runs so far. Empty if no such estimate
/// applies.
std::string cost_of_decision(const report::Result& result, Duration spent);

}  // namespace hearsay::cli
