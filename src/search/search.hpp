#pragma once

// The random search of `hearsay try`: it generates and evaluates runs until its budget is spent.

#include <atomic>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "runner/progress.hpp"
#include "search/tester.hpp"

namespace hearsay::search {

/// A test that is queued to run.
struct Turn {
  Test test;
  /// The index of a generated run in this shard. Empty for a fixed test.
  std::optional<std::uint64_t> round = {};

  /// Returns how a generated run may end early. Empty for a fixed test, which never does.
  std::optional<scenario::RunEnding> ending() const;
};

class Search {
 public:
  /// Builds the fault catalog from what the fixed tests have measured so far.
  explicit Search(Tester& tester);

  /// Raises the search's work budget once all fixed tests are done. Until then the budget is
  /// `TestProfile::work`. With `--for` or `--runs`, only that option limits the search from now on. Otherwise
  /// the budget becomes what the fixed tests have left of `TestProfile::work_with_fixed_tests`, if that is
  /// more.
  void use_full_budget(std::uint64_t work_of_fixed_tests);

  bool should_continue();

  /// Estimates the completed share of the whole command, given the work and the completed share of the fixed
  /// tests.
  double share_done(std::uint64_t work_of_fixed_tests, double share_of_fixed_tests) const;

  /// Generates up to `max` further runs. Pass their results to `take`, in order, before calling this again.
  std::vector<Turn> draw(std::size_t max);

  /// Whether the remaining generated runs are no longer needed. Called from worker threads.
  bool skips();

  void take(const Turn& turn, runner::Runs run);

 private:
  std::uint64_t usual_work() const;
  bool has_done_enough() const;
  bool is_out_of_time();

  Test build_test(std::uint64_t round) const;
  bool is_affordable(const Test& entry, std::uint64_t round) const;
  std::optional<Confirmation> result_of(const Turn& turn, runner::Runs run);
  bool can_start(const Test& refused);
  void note(const Confirmation& run);

  Tester& tester_;
  const TryPlan& plan_;
  testgen::FaultCatalog catalog_;
  std::uint64_t max_rounds_ = plan_.rounds.value_or(std::numeric_limits<std::uint64_t>::max());

  std::atomic<bool> are_fixed_tests_done_ = false;
  // Whether a cluster starts without faults, cached by its size and knob values.
  std::map<std::string, bool> starts_;
  std::uint64_t rounds_done_ = tester_.recorder.part().rounds;
  std::atomic<std::uint64_t> work_ = tester_.recorder.part().work;
  std::atomic<bool> is_suspended_ = false;  // Whether to discard the remaining runs of the latest `draw`.
  std::uint64_t enough_work_ = usual_work();
};

}  // namespace hearsay::search
