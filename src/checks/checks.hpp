#pragma once

// Runs all checks of one run. It tracks how long each check has been satisfied (its stability window), and
// derives the result of each metric: held, violated or not evaluated.

#include <memory>
#include <optional>
#include <vector>

#include "checks/evaluation/evaluate.hpp"
#include "checks/kinds.hpp"

namespace hearsay::checks {

/// What is currently wrong with a cluster while the run waits for it to recover.
struct OpenProblems {
  /// The failures, new or known, from which the cluster may still recover. Those that an earlier round has
  /// already recorded are left out.
  std::vector<EvaluatedFinding> failures = {};
  bool has_lasting_failure = false;  ///< Whether there is a new failure that waiting cannot fix.
};

class Checks {
 public:
  /// Creates the checks that apply to `scenario`, and registers them with `history`. All arguments must
  /// outlive this object.
  Checks(const scenario::Scenario& scenario, history::History& history, metrics::ProgramResult& run_result);

  /// Returns the time from which all checks let the run end, or `kNever` if some check sees a violation.
  Tick settles() const;

  /// Whether some check is waiting for a time limit (`within`) to expire.
  bool are_timing() const;

  // ---- Stability windows.

  /// Records which checks are satisfied at `now`. A violation restarts the stability window of its check.
  void take_sample(Tick now);

  /// Restarts the stability windows of all checks.
  void reset_stability_windows();

  /// Returns since when all checks have been satisfied, or `kNever` if one is not.
  Tick correct_since() const;

  /// Like `correct_since`, but ignores the checks that are not satisfied. Returns 0 if none is satisfied.
  Tick satisfied_since() const;

  /// How often a check went from satisfied to violated.
  std::uint64_t relapses() const { return relapses_; }

  /// Whether some check has been violated for less than `stability_window`, after it had been satisfied for
  /// at least that long.
  bool has_recent_violation(Tick now, Duration stability_window) const;

  /// Evaluates the findings that the run would have if it ended now.
  EvaluatedFindings evaluate_now() const;

  // ---- Rounds.

  OpenProblems open() const;

  /// Records the open failures when the recovery period of a round is over. They count even if the cluster
  /// recovers in a later round.
  void keep_open_failures();

  // ---- The end of the run.

  /// Whether the run must wait for its full stability window. Otherwise it may take a short ending, and stop
  /// as soon as the cluster has converged (see `scenario::RunEnding`). The full wait is needed if
  /// `scenario::RunLimits` demands it, or if a short ending would lose one of these:
  ///  - a warning that no earlier run with a full ending has reported
  ///  - the control run that tests a tolerance
  ///  - the verdict of the user's `check` command on a cluster that is not correct
  bool needs_full_ending() const;

  /// Lets each check add its final findings. Call this after the `Phase::end` event, unless the run was
  /// aborted. If the run ended before its full stability window, only the final findings of failing metrics
  /// are kept.
  void conclude();

  /// Returns until when some check wants to observe the cluster after `Phase::end`.
  Tick watch_until() const;

  bool are_undecided() const;
  bool need_reference() const;

  /// Lets each check finish. Call this after the last event. `why_broken_off` is the reason if the run was
  /// aborted, and empty otherwise.
  void finish(const std::optional<std::string>& why_broken_off);

  /// Counts the findings of each evaluated metric. If a metric only warns and has no expectation, each kind
  /// of its findings is also added once as a warning without a metric, so that the user sees it. Call this
  /// after `apply_tolerances`.
  void count();

 private:
  struct Entry {
    const Kind* kind;
    std::unique_ptr<Check> check;
    Tick satisfied_since = kNever;
    Tick relapsed_at = kBeforeAllTime;
    Duration was_satisfied_for = 0;  // How long the check had been satisfied before `relapsed_at`.
  };

  void conclude(metrics::ProgramResult& run_result) const;

  void add_kept(std::vector<metrics::Finding>& findings) const;
  bool is_hidden_by_filter_error(const Kind& kind, metrics::ProgramResult& run_result) const;
  void drop_unobserved_times(const Kind& kind);
  void warn_of_open_violations();
  void mark_unevaluated(const Kind& kind, const std::string& why);

  const scenario::Scenario& scenario_;
  const history::History& history_;
  metrics::ProgramResult& run_result_;
  std::vector<Entry> all_;
  std::vector<metrics::Finding> kept_;  // The failures of earlier rounds.
  std::uint64_t relapses_ = 0;
  bool has_concluded_ = false;
};

}  // namespace hearsay::checks
