#pragma once

// What the steps of `hearsay try` share: what they know of the program, and how they tell it.

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "questions/try/memory.hpp"
#include "questions/try/recorder.hpp"
#include "questions/try/try.hpp"
#include "questions/try/waiting.hpp"
#include "search/menu.hpp"

namespace hearsay::questions {

struct Tester {
  runner::Runner& runner;
  const TryPlan& plan;
  TryListener& listener;
  Recorder& recorder;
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
  bool computes_long = false;  ///< A node has outlasted the short bound of a hang, but not the full one.
  std::set<std::string> true_hangs = {};  ///< The hangs with these signatures have outlasted the full bound.
  std::uint64_t work_of_shrinking = 0;

  bool has_its_warning() const {
    return !plan.warning.empty() && recorder.has({record::Item::Of::warning, plan.warning});
  }
  bool must_stop() const {
    return plan.warning.empty() ? !plan.keeps_going && recorder.has_new_failure() : has_its_warning();
  }

  /// Whether a run of this process is the reason to stop, and not one of an earlier start.
  bool has_stopped_here() { return must_stop() && (has_its_warning() || trial.first_new() != nullptr); }

  /// That of each row.
  scenario::Haste haste() const;

  /// Runs a row now, with a full ending. Nothing if it could not run, or was interrupted.
  std::optional<TestResult> run(const Row& row);

  /// Servers run with a short bound for a hang. This repeats a run for each new hang, with the full bound for
  /// one node. If that node does not hang, all later runs get the full bound.
  bool are_hangs_true(const Row& row, const scenario::Haste& haste, const TestResult& result);

  /// Returns the result if its hangs are true, and else that of a run with the full bound.
  std::optional<TestResult> with_true_hangs(const Row& row, const scenario::Haste& haste, TestResult result);

  /// Notes what a run has shown of waits and of excuses.
  void learn(const TestResult& result);

  /// Notes that a run became right only after this quiet time. Later runs then wait longer before they fail.
  void learn_slowness(Duration needed);

  /// How long a failure with this stem of a signature must last to count again.
  Duration to_show(const std::string& stem) const;

  /// For programs that never rest. Only a storm takes ten times as much as calm.
  std::uint64_t budget_by_time(const Row& row) const;

  /// Notes a warning of the present run. Its row shows it only the first time, unless it `is_headline`.
  void warn(const std::string& signature, const Row& row, const std::string& text, bool is_headline = false);

  /// Notes the warnings of a run.
  void warn(const Row& row, const TestResult& result);

  /// Waits longer for what time may mend, unless the run has another new bug that ends the trial. If the
  /// program is only slow, `quiet` becomes that time.
  Waited wait_for(const Row& row, const TestResult& failed);

  void note_pass(const Row& row, const TestResult& result);

  /// Notes the lines that a row with one fault has logged, and the run without faults has not.
  void note_rare_lines(const Row& row, const TestResult& result);

  bool has_seen(const verdict::Failure& bug) const;

  /// Notes the bugs of a run. A fixed row shows at least one, even if all have come before. Those
  /// that time may mend count only if they are known, have come before, or have outlasted the wait. Returns
  /// whether one that counts is new.
  bool note_bugs(const Row& row, const Waited& waited);

  /// Notes a failure of the present run. The first or the simplest run with a signature explains it.
  void note_failure(Counterexample failure, record::Example example, bool is_headline);

  Counterexample counterexample_of(const verdict::Failure& bug, const Row& row, const Waited& waited) const;
};

}  // namespace hearsay::questions
