#pragma once

// One test of `hearsay try` or of the standard suite: a test case, what its result means, and the scenario
// file that users can run.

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
inline constexpr Duration kDefaultRecoveryPeriod = 10 * kSecond;  ///< as in Maelstrom
inline constexpr DurationModel kSlowLinks = {.low = 100 * kMillisecond, .high = 100 * kMillisecond};
inline constexpr std::string_view kMixed = "mixed faults";  ///< a fixed row whose faults depend on the seed
inline constexpr std::string_view kDeadNode =
    "dead node";  ///< This test measures how soon nodes detect a kill.
inline constexpr std::string_view kDeadMachine = "dead machine";
inline constexpr std::string_view kFrozenNode = "frozen node";
inline constexpr std::string_view kLateRestart = "late restart";
inline constexpr std::string_view kReturnAndDeath = "return and death";  ///< The death is its last step.

/// The times in the tests of servers suit a cluster that detects a dead machine within this time.
inline constexpr Duration kUsualDetection = 8 * kSecond;

inline constexpr std::string_view kFaultFree = "calm";
inline constexpr std::string_view kSearch = record::kGenerated;
inline constexpr std::string_view kShrinking = record::kShrinking;

/// Which failures of a test only warn, since a correct program may show them.
enum class Warns : std::uint8_t {
  never,
  if_too_large,  ///< Its cluster may be larger than the program allows. A grave failure still counts.
  always,        ///< A supervisor may be meant to start the node again.
};

struct Test {
  std::string name;
  std::string about;  ///< Words in braces tell the usual length of its first step.
  testgen::TestCase test;

  std::string if_idle = {};  ///< what a correct program sent if the fault had nothing to hit: "no datagrams"
  std::string remark = {};   ///< for the end of its text
  std::string why_not = {};  ///< it does not apply to this description; empty: it may
  bool is_early = false;     ///< The search learns rare lines of the log from it, and so begins after it.
  bool is_extra = false;     ///< it costs as much as many others, so it comes last
  bool has_two_releases = false;
  Warns warns = Warns::never;
  bool may_not_apply = false;     ///< its cluster may not form, or it may judge nothing
  bool may_go_unnoticed = false;  ///< It shows what it should, even if no node is believed dead.
  bool is_pair = false;           ///< It repeats another test on two nodes, which may be too few.

  bool races_detection =
      false;  ///< Its last step must come before the nodes detect the death in its first one.
  bool times_actions = false;  ///< It shows nothing unless it judges a bound.

  bool precedes_detection = false;  ///< Its faults must end before the nodes detect them.
  bool meets_a_write = false;       ///< A write must fall into its first step.
  bool ignores_detection = false;   ///< Its times have nothing to do with the failure detector.
  std::size_t long_steps = 0;       ///< So many of its first steps show nothing if they are short.

  /// Returns `about` with the true length of that step.
  std::string comment() const;

  Duration recovery_period() const { return test.recovery_period.value_or(kDefaultRecoveryPeriod); }

  /// Whether it is one of the fixed tests. The search and the minimizer make the others.
  bool is_fixed() const { return name != kSearch && name != kShrinking; }

  bool only_warns() const { return warns != Warns::never; }

  bool has_late_nodes() const { return test.has(scenario::Effect::joins); }

  /// About when the writes are over, and all faults have healed.
  Duration busy_until() const;

  /// About how many seconds of a node it simulates.
  std::uint64_t size() const;
};

/// The program on fast links, without steps and writes.
testgen::TestCase blank_test(const ProgramUnderTest& program, std::uint64_t seed);

/// A step of this way for a fixed row. The seed chooses its nodes.
testgen::TestStep drawn_step(std::string_view generator_name, const testgen::TestCase& test,
                             const ProgramUnderTest& program, Duration at, Duration length);

/// Moves all steps, so that the first one has a write in its middle.
void aim_at_write(testgen::TestCase& test);

/// How long a version may take under faults. A program that gossips rarely needs longer.
Duration deadline_for(const metrics::Outcome& fault_free);

/// For sentences: "a one-way partition".
std::string noun_of(const testgen::TestStep& step);

/// The text of its scenario file, with the expectations and a deadline that its faults need.
std::string toml_of(const Test& entry, const ProgramUnderTest& program);

/// Returns that scenario with the demands of `try`. Each counts only if the run can judge it.
scenario::Scenario scenario_of(const Test& entry, const ProgramUnderTest& program);

/// Whether the bug is new, and no correct program shows it in any cluster, such as a fatal signal.
bool is_severe(const verdict::Failure& bug);

/// A run of a row, and what the judge says of it.
struct TestResult {
  TestResult(const Test& entry, const ProgramUnderTest& program, metrics::Outcome of_run);

  const metrics::ProgramResult& run_result() const { return outcome.programs.value(); }
  /// Whether it shows a bug that [[known]] does not accept.
  bool fails() const { return std::ranges::any_of(bugs, &verdict::Failure::is_new); }

  /// Whether one of its bugs is grave.
  bool is_severe() const;

  /// Whether the run has judged the state of the cluster, and all that the description asks for.
  bool is_evaluated() const;
  bool has_evaluated_versions() const;

  /// Whether the run is judged, and most of its nodes were still there for that.
  bool has_evaluated_a_cluster() const { return is_evaluated() && !run_result().too_many_nodes_crashed; }

  /// Whether the run should have judged more: it was cut short, or nodes that were up gave no answers.
  bool is_missing_verdict() const;

  /// The longest time of such a metric. It is empty if the run shows none, or if one has no end.
  std::optional<Duration> longest(std::string_view metric) const;

  /// Whether an acknowledged version did not reach all nodes. For some programs that is no failure.
  bool loses_versions() const;

  /// How many of the mistakes that make the run fail more time might mend.
  std::uint64_t missing() const;

  hearsay::scenario::Scenario scenario;
  metrics::Outcome outcome;

  verdict::ScenarioResult evaluation;
  std::vector<verdict::Failure> failures;  ///< one for each expectation that is broken
  std::vector<verdict::Failure> bugs;
};

}  // namespace hearsay::search
