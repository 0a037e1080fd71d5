#pragma once

// Errors that a user can cause. Each kind of error has its exit code. The text says what is wrong, where, and
// what is allowed.

#include <cstddef>
#include <stdexcept>
#include <string>
#include <vector>

namespace hearsay {

/// A place in a file of the user. Line and column count from 1; line 0: the file as a whole.
struct Location {
  std::string file;
  unsigned line = 0;
  unsigned column = 0;

  friend auto operator<=>(const Location&, const Location&) = default;
};

/// "lossy.toml:12:1", or "lossy.toml" for a file as a whole.
std::string to_string(const Location& where);

/// One thing that is wrong with what the user wrote.
struct InputProblem {
  Location where;
  std::string what;          ///< what is wrong and what is allowed, for people
  std::string allowed = {};  ///< only what is allowed, for programs; empty: unknown
};

/// One error reports at most so many problems. A search for problems may stop when it has found one more.
inline constexpr std::size_t kMaxProblems = 20;

/// Bad usage or a bad scenario: exit code 64. Nothing has started. what() is one line per problem, sorted by
/// place: `lossy.toml:12:1: unknown key "probabilty" in fault "wifi"; did you mean "probability"?`
class InputError : public std::runtime_error {
 public:
  explicit InputError(std::vector<InputProblem> problems);
  explicit InputError(std::string what);

  const std::vector<InputProblem>& problems() const { return problems_; }

 private:
  std::vector<InputProblem> problems_;
};

/// This machine cannot run the scenario (a port taken, too few descriptors): exit code 69.
class CannotRun : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// Without any fault, the servers have acknowledged no write over HTTP, and have not denied access either.
class WritesFail : public CannotRun {
 public:
  using CannotRun::CannotRun;
};

}  // namespace hearsay
