#pragma once

// Makes the runs of `check` and of a new baseline: the next stages of one or more scenarios, concurrently.

#include <cstddef>
#include <string>
#include <vector>

#include "compare/checked_runs.hpp"

namespace hearsay::compare {

struct PlannedStage {
  std::size_t job;  ///< The scenario's index among the jobs, and its part of the progress plan.
  CheckedRuns* runs;
  Stage stage;
};

class StageRunner {
 public:
  /// `of_older` makes the runs of an older build in virtual time. `jobs` is the number of scenarios.
  StageRunner(runner::Runner& runner, runner::Runner& of_older, runner::WorkPlan& plan, std::size_t jobs)
      : runner_(runner), of_older_(of_older), plan_(plan), jobs_(jobs) {}

  /// Adds runs until each scenario has reached its stage. A scenario ends its stage early at an error or a
  /// traffic storm, and all do at an interruption.
  ///
  /// In virtual time, the older build runs first, since its traffic determines how much a newer run may send.
  /// In real time, the two builds alternate, so that changes in the machine's load affect both.
  void run(const std::vector<PlannedStage>& stages);

 private:
  struct PlannedRun {
    const PlannedStage* owner;
    Side side;
  };

  void run_built_in(const PlannedStage& planned);
  void run_programs(std::vector<PlannedStage> stages, Side side);
  std::vector<const CheckedRuns*> run_batch(const std::vector<PlannedRun>& batch,
                                            const std::vector<scenario::Scenario>& scenarios, Side side);
  std::string title_of(const PlannedStage& planned) const;

  runner::Runner& runner_;
  runner::Runner& of_older_;
  runner::WorkPlan& plan_;
  std::size_t jobs_;
};

}  // namespace hearsay::compare
