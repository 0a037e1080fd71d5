#pragma once

// Judges the fixed rows of `hearsay try`, and gives each its line.

#include <exception>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "runner/progress.hpp"
#include "search/slow_membership.hpp"
#include "search/tester.hpp"

namespace hearsay::search {

class FixedRows {
 public:
  explicit FixedRows(Tester& tester) : tester_(tester), trial_(tester.trial), subject_(tester.subject) {}

  /// Runs the row without faults. Returns the others that apply; nothing if they are not worth a run.
  std::optional<std::vector<Test>> begin();

  /// Judges the run of a row. If it could not run, throws what it threw, unless the program has failed
  /// already.
  void take(const Test& row, const RunRequest& request, runner::Runs run);

  /// Gives each test that races the detection of a death its moment. It measures that time, unless a test
  /// has.
  void aim(std::span<Test> rows);

  /// The steps of the rows so far.
  std::uint64_t work() const { return work_; }

 private:
  void plan(const std::vector<Test>& rows);
  void note_detection(const TestResult& result);
  void keep_chosen(std::vector<Test>& rows) const;
  void end(const std::string& name, record::Test test);
  std::optional<metrics::Outcome> run_calm(const Test& row);
  void give_up(const Test& calm, const metrics::Outcome& outcome);
  void tell_time(Duration calm, std::uint64_t calm_size, const std::vector<Test>& rows);
  bool passes_if_listed(const Test& row);
  void judge_refused(const Test& row, const std::exception_ptr& thrown);
  record::Test judge(Confirmed run);
  record::Test judge_held(const Confirmed& run);
  std::string how_it_held_late(const Confirmed& run) const;

  Tester& tester_;
  Trial& trial_;
  const Subject& subject_;
  Recorder& recorder_ = tester_.recorder;
  SlowMembership slow_membership_{tester_};
  std::uint64_t work_ = 0;
  std::optional<Test> death_;  // This test measures the detection, and has not run yet.
  bool is_slow_ = false;       // Even without faults, the nodes agree only after a longer wait.
};

}  // namespace hearsay::search
