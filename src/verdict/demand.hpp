#pragma once

// Turns a condition on a rate into a time limit for commits, and a bound on how many versions commit within
// it.

#include <string>

#include "metrics/outcome.hpp"
#include "verdict/rates.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::verdict {

/// The probability that a rate below its bound passes.
inline constexpr double kWrongPass = 1.0 / 20;

/// What a condition on a rate demands: at least, or at most, a share of versions commits within a time.
struct RateGoal {
  Duration within = kNever - 1;
  bool at_least = true;  ///< the rate must be at least `bound`; else at most
  double bound = 0;
  bool less_than = false;       ///< explanations say "in less than" `within` + 1 us
  bool excludes_bound = false;  ///< a rate that equals `bound` is on its low side
  bool is_measured = false;     ///< the observed rate decides, without statistics

  /// Whether `rate` shows that the true rate is on the high side of `bound`. A yes is wrong with probability
  /// at most `error`.
  bool is_shown_high(const CommitRate& rate, double error) const;

  /// Whether the observed rate is on that side.
  bool looks_high(const CommitRate& rate) const;
};

/// `condition` must be on a rate.
RateGoal goal_of(const Condition& condition);

struct RateEvidence {
  CommitRate rate;      ///< as it was seen
  CommitRate at_worst;  ///< the rate if everything in doubt (uncertainty.hpp) went badly
  CommitRate at_best;   ///< the rate if it went well
  RateGoal goal;
};

/// `condition` must be on a rate.
RateEvidence demand(const Condition& condition, const metrics::Outcome& outcome);

/// A good rate fails with probability at most `wrong_fail`, a bad one passes with probability at most
/// kWrongPass. Inconclusive if the doubts decide it.
Verdict evaluate(const RateEvidence& demand, double wrong_fail);

/// How many runs in all would decide it, if further runs are like these `runs`. 0: no number would.
std::uint64_t runs_to_decide(const RateEvidence& demand, double wrong_fail, std::uint32_t runs);

/// The one-sided interval with which a rate passes. Two such limits of 95 % make an interval of 90 %.
Interval interval_of_pass(const CommitRate& rate, bool is_lower_bound);

/// One sentence that explains the verdict. If that is inconclusive, it says what would decide it.
std::string explain(const RateEvidence& demand, double wrong_fail, const scenario::Scenario& scenario,
                    const metrics::Outcome& outcome, Verdict verdict);

/// The same outcome if all of its versions had committed at once.
metrics::Outcome with_all_committed(metrics::Outcome outcome);

}  // namespace hearsay::verdict
