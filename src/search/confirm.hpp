#pragma once

// The only place that decides whether the result of a run of `try` is genuine.
//
// To save time, a run of a search may take shortcuts, such as ending early (see scenario/run_limits.hpp).
// `Confirmer::confirm` rules out that a shortcut caused a failure, always in this order:
//
// 1. If a run has a new failure, and cut short its wait for recovery at its end or after a round, it is
//    repeated with full waits.
// 2. Runs normally detect hangs with a shortened timeout. A run with a new hang is repeated with the full
//    timeout for that node. If the node was merely computing for long, the test runs again, and no later run
//    uses the short timeout.
// 3. A new failure from which the cluster may still recover gets a longer recovery period (the "longer
//    wait"), unless the run has already had one.
// 4. The result updates the limits of later runs.
//
// Fixed tests, generated runs, and other failures found while shrinking all pass through here. A run is
// recorded only as a `Confirmation`, so the saved scenario is the one that was evaluated.

#include <map>
#include <optional>
#include <set>
#include <string>

#include "checks/evaluation/fault_kinds.hpp"
#include "runner/runner.hpp"
#include "search/suite/test.hpp"
#include "triage/shrink.hpp"

namespace hearsay::search {

/// The final result of a test, after any repeated runs.
struct Confirmation {
  enum class End : std::uint8_t {
    passes,  ///< There is no new failure, possibly only after a longer wait.
    fails,
    /// The cluster made progress during the longer wait, but had not recovered by its end.
    still_recovering,
    /// The cluster might still recover, but a longer wait was too expensive, or could have revealed nothing
    /// new.
    not_awaited,
  };

  End end;
  Test test;          ///< The test, adjusted so that plain `hearsay run` reproduces the result.
  TestResult result;  ///< The result of the deciding run.
  /// The result before any longer wait.
  TestResult before_wait;
  std::optional<metrics::ExtendedWait> waited = {};  ///< Empty if there was no longer wait.
};

class Confirmer {
 public:
  /// All references must outlive this object. Unless `keeps_going` is set, a run with a permanent failure,
  /// such as a crash, gets no longer wait for its other failures.
  Confirmer(runner::Runner& runner, const ProgramUnderTest& program, runner::Listener& listener,
            bool keeps_going)
      : runner_(runner), program_(program), listener_(listener), keeps_going_(keeps_going) {}

  /// Returns the limits for a run of this test, given what earlier runs have shown. If `early` is set, it
  /// says how soon the run may end after its faults, and the run also ends at its first failure.
  scenario::RunLimits limits_for(const Test& test, std::optional<scenario::RunEnding> early = {}) const;

  scenario::Scenario scenario_for(const Test& test, std::optional<scenario::RunEnding> early = {}) const;

  /// Confirms `first`, the result of running `scenario_for(test, early)`. Returns nothing if a run that had
  /// to replace it could not start, or was interrupted.
  std::optional<Confirmation> confirm(const Test& test, TestResult first,
                                      std::optional<scenario::RunEnding> early = {});

  /// Runs a scenario of this test, without confirming the result. Returns nothing if it could not run, or was
  /// interrupted.
  std::optional<TestResult> run(const Test& test, scenario::Scenario scenario);

  /// Runs a test, and confirms its result.
  std::optional<Confirmation> test(const Test& test, std::optional<scenario::RunEnding> early = {});

  /// Why the latest run could not start. Empty if it did start.
  const std::string& last_refusal() const { return last_refusal_; }

  // ---- What the search has learned.

  /// Notes that the search has recorded this bug, so that it needs no further confirmation.
  void remember(const verdict::Failure& bug);

  /// Replaces a remembered signature that names only a symptom, such as a lost write, with `signature`, which
  /// also names the kinds of fault that the bug needs. From now on, the same symptom in a run without all
  /// those kinds counts as a different bug.
  void remember_kinds(const std::string& signature);

  /// Returns the signature under which the search counts a bug of this result.
  std::string signature_of(const verdict::Failure& bug, const TestResult& result) const;
  bool has_seen(const verdict::Failure& bug, const TestResult& result) const;

  /// Returns the longest recovery period that the program has needed.
  Duration recovery_period() const { return recovery_period_; }
  void raise_recovery_period(Duration recovery_period) {
    recovery_period_ = std::max(recovery_period_, recovery_period);
  }

  /// Returns what earlier runs have shown that lets the runs for shrinking this failure end sooner.
  triage::ShrinkHints hints_for(const metrics::Finding& finding) const;

 private:
  bool has_short_hangs() const { return program_.server() && !computes_long_; }
  bool are_hangs_confirmed(const Test& test, const scenario::Scenario& scenario, const TestResult& result);
  bool has_unrecorded_bug(const TestResult& result) const;
  bool needs_longer_wait(const Confirmation& run) const;
  void wait_longer(Confirmation& confirmed);
  Confirmation::End end_of(const Confirmation& run) const;
  void learn(const TestResult& result);
  void learn_slowness(Duration needed);
  Duration min_persistence(const std::string& stem) const;

  runner::Runner& runner_;
  const ProgramUnderTest& program_;
  runner::Listener& listener_;
  bool keeps_going_;

  std::string last_refusal_;
  scenario::RunLimits learned_;  // Only the fields that are learned from earlier runs are set.
  // The recorded bugs: each signature, and whether it is new (not `[[known]]`).
  std::set<std::pair<std::string, bool>> seen_;
  std::vector<std::string> with_kinds_;  // The signatures of new failures that name their kinds of fault.
  std::set<std::string>
      confirmed_hangs_;  // The signatures of the hangs that have outlasted the full timeout.
  // For each kind of finding: the longest time that a cluster took to recover from it. The key is
  // `checks::stem_of`, the signature without the parts that follow-up runs add.
  std::map<std::string, Duration> recovered_after_;
  Duration recovery_period_ = std::max(
      kDefaultRecoveryPeriod, program_.server() ? 0 : program_.file.clients.recovery_period.value_or(0));
  bool computes_long_ = false;  // Whether a node has exceeded the short hang timeout, but not the full one.
};

}  // namespace hearsay::search
