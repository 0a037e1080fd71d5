#pragma once

// What the steps of `hearsay try` share: what they know of the program, and how they tell it.

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "search/menu.hpp"
#include "search/try/try.hpp"
#include "search/try/waiting.hpp"

namespace hearsay::questions {

/// Steps of work that waiting may add to a run, once the program has failed.
inline constexpr std::uint64_t kWorkToWaitAgain = 8'000;

struct Tester {
  runner::Runner& runner;
  const TryPlan& plan;
  TryListener& listener;
  runner::TimeLimit limit{plan.time};
  const Subject& subject = plan.subject;

  Trial trial = {};
  Duration quiet = kUsualQuiet;             ///< the longest that the program has needed
  std::uint64_t calm_work = 0;              ///< of the run without faults
  std::uint64_t work_of_second = 0;         ///< in that run
  search::Traffic traffic = {};             ///< in that run
  std::set<std::string> calm_phrases = {};  ///< of its logs
  search::RareLines rare_lines = {};
  std::vector<Row> undecided = {};
  std::set<std::string> survived = {};         ///< the kinds of faults that hit in a run that passed
  std::map<std::string, bool> sometimes = {};  ///< assertions: whether they held in some run

  bool must_stop() { return !plan.keeps_going && trial.first_new() != nullptr; }

  std::vector<scenario::Scenario> scenarios_of(const std::vector<Row>& rows) const;

  /// For programs that never rest. Only a storm takes ten times as much as calm.
  std::uint64_t budget_by_time(const Row& row) const;

  void tell(TryLine::Kind kind, std::string_view name, const std::string& text,
            const std::string& signature = "") const;

  /// Counts the warnings of a run, and tells each signature once.
  void warn(const Row& row, const TestResult& result);

  /// Waits longer for what time may mend, unless the run has another new bug that ends the trial. If the
  /// program is only slow, later runs wait as long from the start.
  Waited wait_for(const Row& row, const TestResult& failed);

  void note_pass(const Row& row, const TestResult& result);

  /// Notes the lines that a row with one fault has logged, and the run without faults has not.
  void note_rare_lines(const Row& row, const TestResult& result);

  bool has_seen(const verdict::Failure& bug) const;

  /// Counts the bugs of a run. Tells those that have not come before; of a fixed row, at least one. Those
  /// that time may mend count only if they are known, have come before, or have outlasted the wait. Returns
  /// whether one that counts is new.
  bool note_bugs(const Row& row, const Waited& waited);

  /// Examines the first new failure. If the search keeps going, all.
  void examine_new_failures();

  /// Names the assertions that should hold some time and never did, and the known failures that never came.
  void tell_what_never_came() const;

  Counterexample counterexample_of(const verdict::Failure& bug, const Row& row, const Waited& waited) const;
};

/// Runs each fixed row once, but only the first one if the program fails even there. Calls `search_early`
/// after the early rows, unless one failed. Returns whether the search is worth more time.
bool run_fixed_rows(Tester& tester, const std::function<void()>& search_early);

/// Finds how much it takes to lose versions, for a program that may.
void examine_loss(Tester& tester, Counterexample& loss);

}  // namespace hearsay::questions
