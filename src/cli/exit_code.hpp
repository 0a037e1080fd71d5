#pragma once

#include <string>

#include "report/conclusion.hpp"

namespace hearsay::cli {

/// The exit codes of the program. If there are several results, the first of these counts: interrupted, bug,
/// cannot_run, bad_usage, failed, inconclusive, pass.
enum ExitCode : int {
  kPass = 0,
  kFailed = 1,
  kInconclusive = 2,
  kBadUsage = 64,
  kCannotRun = 69,
  kBug = 70,
  kInterrupted = 130,
};

/// Returns the exit code that comes first in the ranking above.
int worse(int one, int other);

/// Returns kBug if a result shows a bug in Hearsay, else the code of the verdict. No verdict is a pass.
int exit_code_of(const report::Conclusion& conclusion);

/// An exception, as exit code and message.
struct Failure {
  int exit_code;
  std::string why;
};

/// Converts the exception that is being handled. Call this only in a catch block.
Failure failure();

}  // namespace hearsay::cli
