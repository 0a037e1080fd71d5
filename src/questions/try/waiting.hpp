#pragma once

// Slow is not wrong. Before `try` blames a program for what time may mend, it waits longer. A run of servers
// does that by itself. A read may help any other program, so that is run again with longer quiet times.

#include <cstdint>

#include "measure/outcome.hpp"
#include "questions/try/row.hpp"
#include "runner/runner.hpp"

namespace hearsay::questions {

/// Runs a row once. Nothing if it could not run, or was interrupted.
std::optional<TestResult> run_row(runner::Runner& runner, const Subject& subject, const Row& row,
                                  const scenario::Haste& haste, runner::Watch& watch);

struct Waited {
  enum class End {
    fails,    ///< more time does not help, as far as the budget shows
    agrees,   ///< after `quiet`, nothing is left that time may mend
    unknown,  ///< there was no longer wait, the budget ended too early, or the user interrupted
  };

  End end;
  TestResult result;                               ///< of the run that decided
  std::optional<measure::Overtime> overtime = {};  ///< nothing: there was no longer wait

  /// What a run has shown by itself.
  static Waited in(TestResult result);
};

/// `failed` is the result of `row`, in virtual time. Unless that run has waited longer by itself, repeats it
/// with the quiet times of checks::Patience. `budget`: the steps of work that waiting may add to each run.
Waited wait_longer(runner::Runner& runner, const Subject& subject, Row row, TestResult failed,
                   std::uint64_t budget, const scenario::Haste& haste, runner::Watch& watch);

}  // namespace hearsay::questions
