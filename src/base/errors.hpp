#pragma once

// Exceptions for errors that a user can cause. Each type has its own exit code. A message says what is wrong,
// where, and what is allowed.

#include <cstddef>
#include <stdexcept>
#include <string>
#include <vector>

namespace hearsay {

/// A position in an input file. `line` and `column` count from 1. Line 0 means the file as a whole.
struct Location {
  std::string file;
  unsigned line = 0;
  unsigned column = 0;

  friend auto operator<=>(const Location&, const Location&) = default;
};

/// Returns "lossy.toml:12:1", or "lossy.toml" for a file as a whole.
std::string to_string(const Location& where);

/// One error in the user's input.
struct InputProblem {
  Location where;
  std::string what;          ///< The message for the user: what is wrong, and what is allowed.
  std::string allowed = {};  ///< Only the allowed values, for API clients. Empty if unknown.
};

/// The maximum number of problems that an `InputError` reports. Validation may stop once it has found more.
inline constexpr std::size_t kMaxProblems = 20;

/// An invalid command line or scenario, detected before anything has started. The exit code is 64.
///
/// `what()` has one line per problem, sorted by location, such as:
/// `lossy.toml:12:1: unknown key "probabilty" in fault "wifi"; did you mean "probability"?`
class InputError : public std::runtime_error {
 public:
  explicit InputError(std::vector<InputProblem> problems);
  explicit InputError(std::string what);

  const std::vector<InputProblem>& problems() const { return problems_; }

 private:
  std::vector<InputProblem> problems_;
};

/// The scenario cannot run on this machine, for example because a port is in use. The exit code is 69.
class CannotRun : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// Thrown if the program exists, but its nodes exit during their start or form no cluster.
class ClusterDoesNotStart : public CannotRun {
 public:
  using CannotRun::CannotRun;
};

/// Thrown if the servers acknowledge no HTTP write even though no fault is active, and the cause is not
/// denied access.
class WritesFail : public CannotRun {
 public:
  using CannotRun::CannotRun;
};

}  // namespace hearsay
