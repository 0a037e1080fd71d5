#pragma once

// The standard suite for `check`: tests of `try`, with times that fit one program.
//
// Most tests name their mechanism in their text. Of the others, `dead machine` needs failure detection, and
// `partition` reconnection. `missed death`, `late join` and `old values` need full exchanges. `seed crash`
// needs saved state.

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runner/runner.hpp"
#include "search/suite/test.hpp"

namespace hearsay::search {

struct StandardTest {
  Test test;                               ///< With `why_not`, the suite leaves it out.
  std::vector<std::string> failures = {};  ///< The signatures with which it fails today.
  std::string error = {};                  ///< Why its cluster could not run. It may have several lines.
};

struct StandardSuite {
  std::optional<Duration> detection = {};  ///< The nodes need so long to detect a dead machine.
  std::optional<Duration> oldest = {};     ///< Runs begin at ages of the cluster up to this one.
  std::vector<StandardTest> tests = {};
};

/// Gets each test that applies as soon as it fits the program. The suite will have at most so many `tests`.
using TakeFitted = std::function<void(const Test& test, std::size_t tests)>;

/// Measures the program, and runs each test once. Throws CannotRun if it forms no cluster. After an
/// interruption, the result is not whole.
StandardSuite standard_suite(runner::Runner& runner, const ProgramUnderTest& program, std::uint64_t seed,
                             runner::Listener& listener, const TakeFitted& take);

/// Returns those of the named tests that only the standard suite has, as it has them. Each name must be
/// that of a test.
std::vector<Test> chosen_standard_tests(runner::Runner& runner, const ProgramUnderTest& program,
                                        std::uint64_t seed, std::vector<std::string> names,
                                        runner::Listener& listener);

/// Returns one test as the standard suite has it. Throws InputError if it does not apply to the program.
Test standard_test(runner::Runner& runner, const ProgramUnderTest& program, std::uint64_t seed,
                   std::string_view name, runner::Listener& listener);

}  // namespace hearsay::search
