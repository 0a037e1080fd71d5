#pragma once

// The one place that decides whether the result of a run of `try` is true.
//
// A run of a search may end early: see scenario/run_limits.hpp. `confirm` takes that back, always in this
// order:
//
// 1. A new failure after a short ending or a short round runs again with full waits.
// 2. A new hang runs again with the full bound for its node. If the node only computes long, the run is made
//    again, and no later run has the short bound.
// 3. A new failure that time may mend gets a longer wait, unless the run has had that.
// 4. The search learns from the result.
//
// Fixed tests, generated runs and the other failures of the minimizer all come here. The record takes a run
// only as a `Confirmation`, so the saved scenario is the one that was judged.

#include <map>
#include <optional>
#include <set>
#include <string>

#include "checks/evaluation/fault_kinds.hpp"
#include "runner/runner.hpp"
#include "search/suite/test.hpp"
#include "triage/shrink.hpp"

namespace hearsay::search {

struct Confirmation {
  enum class End : std::uint8_t {
    passes,  ///< It has no new failure, maybe only after a longer wait.
    fails,
    still_recovering,  ///< The longer wait has mended something, and has ended before the cluster was right.
    not_awaited,  ///< Time may mend a failure, but a longer wait was too costly, or would have shown no news.
  };

  End end;
  Test test;          ///< This row reproduces the result under plain `run`.
  TestResult result;  ///< It comes from the run that decided.
  TestResult before_wait;
  std::optional<metrics::ExtendedWait> waited = {};  ///< It is empty if there was no longer wait.
};

class Confirmer {
 public:
  /// All references must outlive this object. Unless the search `keeps_going`, a run that has a lasting
  /// failure awaits no other one.
  Confirmer(runner::Runner& runner, const ProgramUnderTest& program, runner::Listener& listener,
            bool keeps_going)
      : runner_(runner), program_(program), listener_(listener), keeps_going_(keeps_going) {}

  /// Returns the limits that a run of this row gets now. With an `early` ending, it also ends at a failure.
  scenario::RunLimits limits_for(const Test& test, std::optional<scenario::RunEnding> early = {}) const;

  scenario::Scenario scenario_for(const Test& test, std::optional<scenario::RunEnding> early = {}) const;

  /// `first` is the result of `scenario_for(test, early)`. Returns nothing if a run that had to replace it
  /// could not start, or was interrupted.
  std::optional<Confirmation> confirm(const Test& test, TestResult first,
                                      std::optional<scenario::RunEnding> early = {});

  /// Runs a scenario of this row now, and confirms nothing. Returns nothing if it could not run, or was
  /// interrupted.
  std::optional<TestResult> run(const Test& test, scenario::Scenario scenario);

  /// Does both.
  std::optional<Confirmation> test(const Test& test, std::optional<scenario::RunEnding> early = {});

  /// Why the last run could not start. It is empty if that run did start.
  const std::string& last_refusal() const { return last_refusal_; }

  // ---- What the search has learned.

  /// Notes that the search has recorded this bug. It needs no further confirmation.
  void remember(const verdict::Failure& bug);

  /// Notes the kinds of fault of a symptom that it remembers. From now on, that is news in a run that lacks
  /// one.
  void remember_kinds(const std::string& signature);

  /// Returns the signature under which the search counts a bug of this result.
  std::string signature_of(const verdict::Failure& bug, const TestResult& result) const;
  bool has_seen(const verdict::Failure& bug, const TestResult& result) const;

  /// The longest quiet time that the program has needed.
  Duration recovery_period() const { return recovery_period_; }
  void raise_recovery_period(Duration recovery_period) {
    recovery_period_ = std::max(recovery_period_, recovery_period);
  }

  /// Returns what the minimizer may assume for a failure with this finding.
  triage::ShrinkHints hints_for(const metrics::Finding& finding) const;

 private:
  bool has_short_hangs() const { return program_.server() && !computes_long_; }
  bool are_hangs_true(const Test& test, const scenario::Scenario& scenario, const TestResult& result);
  bool has_news(const TestResult& result) const;
  bool needs_longer_wait(const Confirmation& run) const;
  void wait_longer(Confirmation& confirmed);
  Confirmation::End end_of(const Confirmation& run) const;
  void learn(const TestResult& result);
  void learn_slowness(Duration needed);
  Duration to_show(const std::string& stem) const;

  runner::Runner& runner_;
  const ProgramUnderTest& program_;
  runner::Listener& listener_;
  bool keeps_going_;

  std::string last_refusal_;
  scenario::RunLimits learned_;                  // It has only what earlier runs have shown.
  std::set<std::pair<std::string, bool>> seen_;  // Each has a signature, and whether it is new.
  std::vector<std::string> with_kinds_;          // These signatures of new failures have kinds of fault.
  std::set<std::string> true_hangs_;  // The hangs with these signatures have outlasted the full bound.
  std::map<std::string, Duration> recovered_after_;  // See metrics::Waits.
  Duration recovery_period_ = std::max(
      kDefaultRecoveryPeriod, program_.server() ? 0 : program_.file.clients.recovery_period.value_or(0));
  bool computes_long_ = false;  // A node has outlasted the short bound of a hang, but not the full one.
};

}  // namespace hearsay::search
