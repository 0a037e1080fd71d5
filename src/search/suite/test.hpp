#pragma once

// One test of `hearsay try` or of the standard suite: a test case, how to interpret its result, and the
// scenario file that users can run.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "metrics/outcome.hpp"
#include "search/suite/program_under_test.hpp"
#include "store/record/record.hpp"
#include "testgen/test_case.hpp"
#include "verdict/failure.hpp"

namespace hearsay::search {

inline constexpr NodeId kUsualNodes = 5;
inline constexpr Duration kUsualDeadline = 10 * kSecond;
inline constexpr Duration kDefaultRecoveryPeriod = 10 * kSecond;  ///< The same as in Maelstrom.
inline constexpr DurationModel kSlowLinks = {.low = 100 * kMillisecond, .high = 100 * kMillisecond};
inline constexpr std::string_view kMixed = "mixed faults";  ///< The fixed test with random faults.
/// The test that measures how soon nodes detect a kill.
inline constexpr std::string_view kDeadNode = "dead node";
inline constexpr std::string_view kDeadMachine = "dead machine";
inline constexpr std::string_view kFrozenNode = "frozen node";
inline constexpr std::string_view kLateRestart = "late restart";
/// The test in which a node is cut off, comes back, and finally dies. Other code relies on the death being
/// its last step.
inline constexpr std::string_view kReturnAndDeath = "return and death";

/// The times in the tests for servers assume that a dead machine is detected within this time.
inline constexpr Duration kUsualDetection = 8 * kSecond;

inline constexpr std::string_view kFaultFree = "calm";
inline constexpr std::string_view kSearch = record::kGenerated;
inline constexpr std::string_view kShrinking = record::kShrinking;

/// Which failures of a test only warn, since a correct program may show them.
enum class Warns : std::uint8_t {
  never,
  /// Failures that are not severe warn, since the cluster may be larger than the program allows.
  if_too_large,
  /// Like `if_too_large`, but the exit of a node that cannot join also only warns, since a supervisor may be
  /// meant to restart it.
  always,
};

struct Test {
  std::string name;
  /// A sentence on what the test does. It may give a length in braces, as in "paused for {a second}", which
  /// `comment` replaces with the actual length of the first step.
  std::string about;
  testgen::TestCase test;

  /// If the fault finds nothing to hit, the result says "nodes sent each other" and this text, such as "no
  /// datagrams".
  std::string idle_text = {};
  std::string remark = {};   ///< Text to append to the result.
  std::string why_not = {};  ///< Why the test does not apply to this program. Empty if it may apply.
  /// Whether it runs before any generated run. The search uses the log lines that its fault provokes to
  /// trigger faults.
  bool is_early = false;
  bool is_expensive_test = false;  ///< Whether it costs as much as many other tests, and so runs last.
  bool has_two_releases = false;
  Warns warns = Warns::never;
  /// Whether a correct program may form no cluster in it, or leave nothing to check.
  bool may_not_apply = false;
  bool may_go_unnoticed = false;  ///< Whether it is meaningful even if no node is reported dead.
  /// Whether it repeats another test on two nodes, which may be too few for the program.
  bool is_pair = false;

  /// Whether its last step must come before the nodes detect the death in its first step.
  bool races_detection = false;
  bool times_actions = false;  ///< Whether it is meaningful only if it evaluates the time bound of an action.

  bool precedes_detection = false;  ///< Whether its faults must end before the nodes detect them.
  bool meets_a_write = false;       ///< Whether a write must fall within its first step.
  bool ignores_detection = false;   ///< Whether its times are independent of the failure detection time.
  /// How many of the first steps must keep most of their length when the standard suite randomizes the
  /// lengths of faults.
  std::size_t long_steps = 0;
  /// Whether the standard suite raises the loss of its first step until live nodes are reported dead.
  bool strains_detector = false;
  std::string_view replaced_by =
      {};  ///< An earlier test that takes its place in the standard suite, if that applies.

  /// Returns `about` with the actual length of the first step.
  std::string comment() const;

  Duration recovery_period() const { return test.recovery_period.value_or(kDefaultRecoveryPeriod); }

  /// Whether it is a fixed test, as opposed to a generated run or a run made while shrinking a failure.
  bool is_fixed() const { return name != kSearch && name != kShrinking; }

  bool only_warns() const { return warns != Warns::never; }

  bool has_late_nodes() const { return test.has(scenario::Effect::joins); }

  /// Returns the approximate time at which the writes are over, and all faults have healed.
  Duration busy_until() const;

  /// Estimates the test's cost: the simulated seconds of all nodes, plus the number of writes.
  std::uint64_t size() const;
};

/// Returns a test case for the program with low network latency, and without steps or writes.
testgen::TestCase blank_test(const ProgramUnderTest& program, std::uint64_t seed);

/// Generates a step for a fixed test with the `faults::FaultGenerator` of this name. The test's seed chooses
/// the step's nodes.
testgen::TestStep drawn_step(std::string_view generator_name, const testgen::TestCase& test,
                             const ProgramUnderTest& program, Duration at, Duration length);

/// Shifts all steps, so that a write falls in the middle of the first one.
void aim_at_write(testgen::TestCase& test);

/// Returns how long a write may take under faults, based on the latency in the fault-free run. A program that
/// gossips rarely gets a longer deadline.
Duration deadline_for(const metrics::Outcome& fault_free);

/// Returns a noun phrase for a step, such as "a one-way partition".
std::string noun_of(const testgen::TestStep& step);

/// Returns the text of the test's scenario file, with its expectations, and a deadline long enough for its
/// faults.
std::string toml_of(const Test& entry, const ProgramUnderTest& program);

/// Loads the scenario of `toml_of`, and adds the expectations from `demands_of`. Each of those counts only if
/// the run can evaluate it.
scenario::Scenario scenario_of(const Test& entry, const ProgramUnderTest& program);

/// Whether the bug is new, and no correct program would show it in a cluster of any size, such as a fatal
/// signal.
bool is_severe(const verdict::Failure& bug);

/// One run of a test, and its evaluation.
struct TestResult {
  TestResult(const Test& entry, const ProgramUnderTest& program, metrics::Outcome of_run);

  const metrics::ProgramResult& run_result() const { return outcome.programs.value(); }
  /// Whether the run shows a bug that `[[known]]` does not accept.
  bool fails() const { return std::ranges::any_of(bugs, &verdict::Failure::is_new); }

  /// Whether one of the run's bugs is severe (see `search::is_severe`).
  bool is_severe() const;

  /// Whether the run has evaluated the cluster's state, and everything that the description asks for.
  bool is_evaluated() const;
  bool has_evaluated_versions() const;

  /// Whether the run is evaluated, and most of its nodes had not crashed by then.
  bool has_evaluated_a_cluster() const { return is_evaluated() && !run_result().too_many_nodes_crashed; }

  /// Whether the run should have evaluated more, for example because it was cut short, or running nodes did
  /// not respond.
  bool is_missing_verdict() const;

  /// Returns the maximum of a time metric. Empty if the run has no value for it, or an infinite one.
  std::optional<Duration> longest(std::string_view metric) const;

  /// Whether an acknowledged write did not reach all nodes. For some programs that is not a failure.
  bool loses_versions() const;

  /// Returns how many of the violations that fail the run might still clear up with more time.
  std::uint64_t missing() const;

  hearsay::scenario::Scenario scenario;
  metrics::Outcome outcome;

  verdict::ScenarioResult evaluation;
  std::vector<verdict::Failure> failures;  ///< One for each violated expectation.
  std::vector<verdict::Failure> bugs;
};

}  // namespace hearsay::search
