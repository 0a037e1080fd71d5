#pragma once

// What the steps of `hearsay try` share: what they know of the program, and how they tell it.

#include <functional>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "questions/try/memory.hpp"
#include "questions/try/try.hpp"
#include "questions/try/waiting.hpp"
#include "search/menu.hpp"

namespace hearsay::questions {

/// Steps of work that waiting may add to a run, once the program has failed.
inline constexpr std::uint64_t kWorkToWaitAgain = 8'000;

struct Tester {
  runner::Runner& runner;
  const TryPlan& plan;
  TryListener& listener;
  runner::TimeLimit limit{plan.time};
  runner::Stopwatch stopwatch = {};
  const Subject& subject = plan.subject;

  Trial trial = {};
  Duration quiet = kUsualQuiet;             ///< the longest that the program has needed
  Duration longest_wait = 0;                ///< This is the last lesson of slowness in `memory`.
  std::uint64_t calm_work = 0;              ///< of the run without faults
  std::uint64_t work_of_second = 0;         ///< in that run
  search::Traffic traffic = {};             ///< in that run
  std::set<std::string> calm_phrases = {};  ///< of its logs
  search::RareLines rare_lines = {};
  Memory memory = {};
  std::map<std::string, Duration> mended_after = {};  ///< in all runs: see measure::Waits
  std::vector<Row> undecided = {};
  std::set<std::string> survived = {};         ///< the kinds of faults that hit in a run that passed
  std::map<std::string, bool> sometimes = {};  ///< assertions: whether they held in some run

  bool has_its_warning() const { return trial.warnings.contains(plan.warning); }
  bool must_stop() {
    return plan.warning.empty() ? !plan.keeps_going && trial.first_new() != nullptr : has_its_warning();
  }

  /// That of each row. It has no lessons yet.
  scenario::Haste haste() const;

  /// Runs a row now, with a full ending. Nothing if it could not run, or was interrupted.
  std::optional<TestResult> run(const Row& row);

  /// Notes what a run has shown of waits and of excuses.
  void learn(const TestResult& result);

  /// Notes that a run became right only after this quiet time. Later runs then wait longer before they fail.
  void learn_slowness(Duration needed);

  /// How long a failure with this stem of a signature must last to count again.
  Duration to_show(const std::string& stem) const;

  /// For programs that never rest. Only a storm takes ten times as much as calm.
  std::uint64_t budget_by_time(const Row& row) const;

  void tell(const TryLine& line);

  /// Counts a warning, and tells it the first time, or `always`. `row` is null if no single run shows it.
  void warn(const std::string& signature, std::string_view name, const std::string& text, const Row* row,
            bool always = false);

  /// Counts the warnings of a run, and tells each signature once.
  void warn(const Row& row, const TestResult& result);

  /// Waits longer for what time may mend, unless the run has another new bug that ends the trial. If the
  /// program is only slow, `quiet` becomes that time.
  Waited wait_for(const Row& row, const TestResult& failed);

  void note_pass(const Row& row, const TestResult& result);

  /// Notes the lines that a row with one fault has logged, and the run without faults has not.
  void note_rare_lines(const Row& row, const TestResult& result);

  bool has_seen(const verdict::Failure& bug) const;

  /// Counts the bugs of a run. Tells those that have not come before; of a fixed row, at least one. Those
  /// that time may mend count only if they are known, have come before, or have outlasted the wait. Returns
  /// whether one that counts is new.
  bool note_bugs(const Row& row, const Waited& waited);

  /// Examines the first new failure. If the search keeps going, it examines the new failures in their order,
  /// as long as that takes at most `work` steps for all of them together.
  void examine_new_failures(std::uint64_t work = std::numeric_limits<std::uint64_t>::max());

  /// Names the assertions that should hold some time and never did, and the known failures that never came.
  void tell_what_never_came();

  Counterexample counterexample_of(const verdict::Failure& bug, const Row& row, const Waited& waited) const;
};

/// Finds how much it takes to lose versions, for a program that may.
void examine_loss(Tester& tester, Counterexample& loss);

}  // namespace hearsay::questions
