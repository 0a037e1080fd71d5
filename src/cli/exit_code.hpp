#pragma once

#include <string>

#include "report/conclusion.hpp"

namespace hearsay::cli {

/// Hearsay's exit codes. If a command has several results, the worst one counts. From worst to best:
/// `kInterrupted`, `kBug`, `kCannotRun`, `kBadUsage`, `kFailed`, `kInconclusive`, `kPass`.
enum ExitCode : int {
  kPass = 0,
  kFailed = 1,
  kInconclusive = 2,
  kBadUsage = 64,
  kCannotRun = 69,
  kBug = 70,
  kInterrupted = 130,
};

/// Returns the worse of two exit codes, by the ranking above.
int worse(int one, int other);

/// Returns `kBug` if a result shows a bug in Hearsay, and otherwise the code of the verdict. A conclusion
/// without a verdict gives `kPass`.
int exit_code_of(const report::Conclusion& conclusion);

/// An exception, converted to an exit code and a message.
struct Failure {
  int exit_code;
  std::string why;
};

/// Converts the exception that is being handled to a `Failure`. Call this only in a catch block.
Failure failure();

}  // namespace hearsay::cli
