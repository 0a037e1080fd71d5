#pragma once

// The standard suite for `check`: tests of `try`, with times that are fitted (scaled) to the measured timers
// of one program.
//
// Each test depends on one mechanism of the program, which its `Test::about` text usually names. Where it
// does not: `dead machine` needs failure detection, and `partition` needs reconnection. `missed death`, `late
// join` and `old values` need full state exchanges. `seed crash` needs saved state.

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runner/runner.hpp"
#include "search/suite/test.hpp"

namespace hearsay::search {

struct StandardTest {
  Test test;                               ///< If its `why_not` is set, the suite omits it.
  std::vector<std::string> failures = {};  ///< The signatures with which the test currently fails.
  std::string error = {};  ///< Why the test's cluster could not run, possibly in several lines.
  bool is_tried = false;   ///< Whether it has been run on the program.

  /// Whether the suite has it. A test that may not apply is added only once it has been tried.
  bool is_included() const {
    return test.why_not.empty() && (is_tried || (!test.may_not_apply && test.idle_text.empty()));
  }
};

struct StandardSuite {
  std::optional<Duration> detection = {};  ///< The time that the nodes need to detect a dead machine.
  /// Each run lets the cluster idle for a random time up to this before the test begins.
  std::optional<Duration> oldest = {};
  std::vector<StandardTest> tests = {};
};

/// Receives the suite as soon as it is usable, and again after each refinement.
using TakeFitted = std::function<void(const StandardSuite& suite)>;

/// Measures the program, fits the tests to it, and runs each once. Throws `CannotRun` if it forms no cluster.
/// After an interruption, the result is the last suite that `take` has received, or empty.
StandardSuite standard_suite(runner::Runner& runner, const ProgramUnderTest& program, std::uint64_t seed,
                             runner::Listener& listener, const TakeFitted& take);

/// Returns those of the named tests that only the standard suite has, fitted to the program. Each name must
/// be that of a test.
std::vector<Test> chosen_standard_tests(runner::Runner& runner, const ProgramUnderTest& program,
                                        std::uint64_t seed, std::vector<std::string> names,
                                        runner::Listener& listener);

/// Returns one test of the standard suite, fitted to the program. Throws `InputError` if it does not apply.
/// After an interruption, the result is empty.
Test standard_test(runner::Runner& runner, const ProgramUnderTest& program, std::uint64_t seed,
                   std::string_view name, runner::Listener& listener);

}  // namespace hearsay::search
