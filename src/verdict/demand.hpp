#pragma once

// Evaluates expectations on rates. Conditions on the commit rate and on latency percentiles are both reduced
// to one form, `RateGoal`: a time limit, and a bound on the share of versions that commit within that limit.

#include <string>

#include "metrics/outcome.hpp"
#include "verdict/rates.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::verdict {

/// The highest probability that an expectation passes although the true rate violates its bound.
inline constexpr double kWrongPass = 1.0 / 20;

/// A condition on a rate, in normal form: at least (or at most) the share `bound` of all versions must commit
/// within the time `within`. The default for `within` means any finite time.
struct RateGoal {
  Duration within = kNever - 1;
  bool at_least = true;  ///< Whether `bound` is a lower bound on the rate.
  double bound = 0;
  /// Whether the user's time limit is strict. `within` is then that limit minus 1 us, and explanations show
  /// the user's limit with "in less than".
  bool less_than = false;
  bool excludes_bound = false;  ///< Whether a rate equal to `bound` counts as below it.
  bool is_measured = false;     ///< Whether the observed rate decides, without a statistical test.

  /// Whether the sample `rate` shows that the true rate is on the high side of `bound`. The probability of a
  /// false positive is at most `error`.
  bool is_shown_high(const CommitRate& rate, double error) const;

  /// Whether the observed rate is on the high side of `bound`, without a statistical test.
  bool looks_high(const CommitRate& rate) const;
};

/// Converts `condition`, which must be on a rate, to its normal form.
RateGoal goal_of(const Condition& condition);

/// The measurements that decide one condition on a rate.
struct RateEvidence {
  CommitRate rate;  ///< The observed rate.
  /// The rate if every version whose result is uncertain turned out badly (uncertainty.hpp).
  CommitRate at_worst;
  CommitRate at_best;  ///< The rate if every such version turned out well.
  RateGoal goal;
};

/// Collects the evidence for `condition`, which must be on a rate, from `outcome`.
RateEvidence demand(const Condition& condition, const metrics::Outcome& outcome);

/// Tests a rate against its bound. A true rate that meets the bound fails with probability at most
/// `wrong_fail`, and one that violates it passes with probability at most `kWrongPass`. The verdict is
/// inconclusive if the sample is too small, or if the best case and the worst case disagree.
Verdict evaluate(const RateEvidence& demand, double wrong_fail);

/// Estimates the total number of runs that would give a verdict, assuming that further runs resemble the
/// `runs` made so far. Returns 0 if a million runs would not suffice.
std::uint64_t runs_to_decide(const RateEvidence& demand, double wrong_fail, std::uint32_t runs);

/// Returns the one-sided 95% confidence interval on which a pass rests. Its limit is one end of the two-sided
/// 90% interval.
Interval interval_of_pass(const CommitRate& rate, bool is_lower_bound);

/// Returns one sentence that explains `verdict`. For an inconclusive verdict, it also says what would decide
/// it.
std::string explain(const RateEvidence& demand, double wrong_fail, const scenario::Scenario& scenario,
                    const metrics::Outcome& outcome, Verdict verdict);

/// Returns a copy of `outcome` in which every version commits at the instant of its publication.
metrics::Outcome with_all_committed(metrics::Outcome outcome);

}  // namespace hearsay::verdict
