#pragma once

// The checks of one run. This gives each of them the last stretch, and its result: held, broken or not
// judged.

#include <memory>
#include <optional>
#include <vector>

#include "checks/evaluation/evaluate.hpp"
#include "checks/kinds.hpp"

namespace hearsay::checks {

/// What is wrong with a cluster while a run waits for it.
struct OpenProblems {
  std::vector<EvaluatedFinding> failures =
      {};  ///< new or known, that time may mend. Those of earlier rounds are left out
  bool has_lasting_failure = false;  ///< a new one that no time mends
};

class Checks {
 public:
  /// Makes the checks that apply, and lets them observe the history. All arguments must outlive this object.
  Checks(const scenario::Scenario& scenario, history::History& history, metrics::ProgramResult& run_result);

  /// From when on all checks let the run end; kNever: some check does not yet.
  Tick settles() const;

  /// Whether some check waits for a bound to pass.
  bool are_timing() const;

  // ---- Stretches of time.

  /// Notes which checks are content now. A complaint begins the stretch of its check anew.
  void take_sample(Tick now);

  /// Begins all stretches anew.
  void reset_stability_windows();

  /// Since when all checks have been content; kNever: some check is not.
  Tick correct_since() const;

  /// When the last of the checks that are content now became so; 0 if none is.
  Tick content_since() const;

  /// How often a check was content, and then no longer.
  std::uint64_t relapses() const { return relapses_; }

  /// Whether a check has complained for less than `stability_window`, after it had been content for at least
  /// as long.
  bool has_recent_violation(Tick now, Duration stability_window) const;

  /// Judges all that would be wrong if the run ended now.
  EvaluatedFindings evaluate_now() const;

  // ---- Rounds.

  OpenProblems open() const;

  /// The quiet time of a round is over, so these count, even if a later round mends them.
  void keep_open_failures();

  // ---- The end.

  /// Whether the limits ask for a full ending, or a short one would lose something now: a warning that no
  /// full ending has had, the test of an excuse, or the verdict of a checker on a cluster that is not right.
  bool needs_full_ending() const;

  /// Call this after the record of the end, unless the run was broken off. A short ending concludes only
  /// failures.
  void conclude();

  /// Until when some check wants to see the cluster after the end.
  Tick watch_until() const;

  bool are_undecided() const;
  bool need_reference() const;

  /// Call this after the last record. `why_broken_off` is unset if the run has done all that it should.
  void finish(const std::optional<std::string>& why_broken_off);

  /// Call this after the excuses. Counts the findings of each metric that was judged, and adds a plain
  /// warning for each kind of finding that no expectation is about.
  void count();

 private:
  struct Entry {
    const Kind* kind;
    std::unique_ptr<Check> check;
    Tick content_since = kNever;
    Tick relapsed_at = kEver;
    Duration was_content_for = 0;  // before that relapse
  };

  void conclude(metrics::ProgramResult& run_result) const;

  void add_kept(std::vector<metrics::Finding>& findings) const;
  bool is_blinded(const Kind& kind, metrics::ProgramResult& run_result) const;
  void drop_unobserved_times(const Kind& kind);
  void warn_of_open_violations();
  void mark_unevaluated(const Kind& kind, const std::string& why);

  const scenario::Scenario& scenario_;
  const history::History& history_;
  metrics::ProgramResult& run_result_;
  std::vector<Entry> all_;
  std::vector<metrics::Finding> kept_;  // the failures of earlier rounds
  std::uint64_t relapses_ = 0;
  bool has_concluded_ = false;
};

}  // namespace hearsay::checks
