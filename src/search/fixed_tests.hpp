#pragma once

// Prepares and evaluates the fixed (not generated) tests of `hearsay try`, and records the result of each.

#include <exception>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "search/slow_membership.hpp"
#include "search/tester.hpp"

namespace hearsay::search {

class FixedTests {
 public:
  explicit FixedTests(Tester& tester) : tester_(tester), trial_(tester.trial), program_(tester.program) {}

  /// Runs the fault-free test, and returns the other tests that apply. Returns nothing if they are not worth
  /// running, as after a failure without faults.
  std::optional<std::vector<Test>> begin();

  /// Evaluates the run of a test. If the test could not run, rethrows its exception, unless the program has
  /// already failed or some nodes of the test join late.
  void take(const Test& test, runner::Runs run);

  /// A test with `races_detection` kills a node, and its last step must come before the peers detect that
  /// death. Sets the time of that step in each such test. First measures the detection time, if no test has
  /// done so.
  void aim(std::span<Test> tests);

  /// Returns the work of the fixed tests so far.
  std::uint64_t work() const { return work_; }

 private:
  void plan(const std::vector<Test>& tests);
  void note_detection(const TestResult& result);
  void add_chosen(std::vector<Test>& tests, const ProgramUnderTest& seen) const;
  void check_pair(std::vector<Test>& tests, const Test& fault_free_test) const;
  void keep_chosen(std::vector<Test>& tests) const;
  void end(const std::string& name, record::TestRecord test);
  std::optional<metrics::Outcome> run_fault_free(const Test& entry);
  void give_up(const Test& fault_free, const metrics::Outcome& outcome);
  void report_time_estimate(Duration fault_free, std::uint64_t fault_free_size,
                            const std::vector<Test>& tests);
  bool passes_if_listed(const Test& entry);
  void evaluate_refused(const Test& entry, const std::exception_ptr& thrown);
  record::TestRecord evaluate(Confirmation run);
  record::TestRecord evaluate_passed(const Confirmation& run);
  std::string how_it_held_late(const Confirmation& run) const;

  Tester& tester_;
  LocalSearchState& trial_;
  const ProgramUnderTest& program_;
  Recorder& recorder_ = tester_.recorder;
  SlowMembership slow_membership_{tester_};
  std::uint64_t work_ = 0;
  std::optional<Test> death_;  // The test that measures the failure detection time, until it has run.
  // Whether the nodes need more than the usual recovery period to converge, even without faults.
  bool is_slow_ = false;
};

}  // namespace hearsay::search
