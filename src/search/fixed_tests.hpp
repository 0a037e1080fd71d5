#pragma once

// Judges the fixed rows of `hearsay try`, and gives each its line.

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

  /// Runs the row without faults. Returns the others that apply; nothing if they are not worth a run.
  std::optional<std::vector<Test>> begin();

  /// Judges the run of a row. If it could not run, throws what it threw, unless the program has failed
  /// already.
  void take(const Test& test, runner::Runs run);

  /// Gives each test that races the detection of a death its moment. It measures that time, unless a test
  /// has.
  void aim(std::span<Test> tests);

  /// The steps of the rows so far.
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
  std::optional<Test> death_;  // This test measures the detection, and has not run yet.
  bool is_slow_ = false;       // Even without faults, the nodes agree only after a longer wait.
};

}  // namespace hearsay::search
