#pragma once

// Slow is not wrong. Before `try` blames a program for missing versions, it repeats the run with longer quiet
// times.

#include <cstdint>

#include "results/measure/outcome.hpp"
#include "runner/runner.hpp"
#include "search/try/row.hpp"

namespace hearsay::questions {

/// Runs a row once. Nothing if it could not run, or was interrupted.
std::optional<TestResult> run_row(runner::Runner& runner, const Subject& subject, const Row& row);

struct Waited {
  enum class End {
    fails,    ///< more time does not help, as far as the budget shows
    agrees,   ///< after `quiet`, nothing is left that time may mend
    unknown,  ///< there was no longer wait, the budget ended too early, or the user interrupted
  };

  End end;
  Duration quiet;      ///< of the run that decided
  Duration too_short;  ///< the longest quiet time that failed
  bool has_progress;   ///< more time brought more versions
  TestResult result;   ///< of the run that decided
  std::uint64_t runs = 0;

  static Waited not_at_all(const Row& row, TestResult result) {
    return {End::unknown, row.quiet(), row.quiet(), false, std::move(result)};
  }
};

/// `failed` is the result of `row`, in virtual time. Waits five minutes where `budget` allows, and
/// longer while that shows progress or costs little. `budget`: the steps of work that waiting may add to each
/// run.
Waited wait_longer(runner::Runner& runner, const Subject& subject, const Row& row, TestResult failed,
                   std::uint64_t budget);

}  // namespace hearsay::questions
