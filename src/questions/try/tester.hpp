#pragma once

// What the steps of `hearsay try` share: what they know of the program, and how they tell it.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "questions/try/try.hpp"
#include "questions/try/waiting.hpp"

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
  Duration quiet = kUsualQuiet;         ///< the longest that the program has needed
  std::uint64_t calm_work = 0;          ///< of the run without faults
  std::uint64_t work_of_second = 0;     ///< in that run
  std::vector<Duration> timeouts = {};  ///< how long it took in the fixed rows until all nodes saw a death
  std::optional<measure::Outcome> loss = {};  ///< of `trial.loss`
  std::vector<TestCase> undecided = {};
  std::set<std::string> survived = {};         ///< the kinds of faults that hit in a run that passed
  std::map<std::string, bool> sometimes = {};  ///< assertions: whether they held in some run
  std::set<std::string> warned = {};           ///< the kinds of warnings that were told

  std::vector<scenario::Scenario> scenarios_of(const std::vector<TestCase>& tests) const;

  /// For programs that never rest. Only a storm takes ten times as much as calm.
  std::uint64_t budget_by_time(const TestCase& test) const;

  void tell(TryLine::Kind kind, std::string_view name, const std::string& text) const;

  /// With two releases, the first failure says how each does alone.
  void tell_failure(const TestCase& test, const std::string& text) const;

  /// Tells each kind of warning once.
  void warn(const TestCase& test, const TestResult& result);

  /// If the program is only slow, later runs wait as long from the start. A longer search may wait longer.
  Waited wait_for(const TestCase& test, const TestResult& failed);

  /// Names the assertions that should hold some time, and never did.
  void tell_sometimes() const;

  void note_pass(const TestCase& test, const TestResult& result);
  void note_failure(TestCase test, const Waited& waited);
};

/// Runs each fixed test once, but only the first one if the program fails even there. Returns whether a
/// search is worth its time.
bool run_fixed_tests(Tester& tester);

/// Draws runs until one fails, or the time is over. If the fixed tests were slow, it still gets half the
/// time.
void search(Tester& tester);

/// Finds how much the failure takes, and its smallest run.
void examine_failure(const Tester& tester, Counterexample& failure);

/// Finds how much it takes to lose versions, for a program that may.
void examine_loss(Tester& tester, Counterexample& loss);

}  // namespace hearsay::questions
