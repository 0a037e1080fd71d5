#pragma once

// Turns a condition on a rate into a time limit for commits, and a bound on how many versions commit within
// it.

#include <string>

#include "measure/outcome.hpp"
#include "results/verdict/rates.hpp"
#include "results/verdict/verdict.hpp"

namespace hearsay::verdict {

/// The probability that a rate below its bound passes.
inline constexpr double kWrongPass = 1.0 / 20;

/// What a condition on a rate demands: at least, or at most, a share of versions commits within a time.
struct Goal {
  Duration within = kNever - 1;
  bool at_least = true;  ///< the rate must be at least `bound`; else at most
  double bound = 0;
  bool less_than = false;       ///< explanations say "in less than" `within` + 1 us
  bool excludes_bound = false;  ///< the rate must be above `bound`

  /// Whether `rate` shows that the true rate is on the high side of `bound`. A yes is wrong with probability
  /// at most `error`.
  bool is_shown_high(const CommitRate& rate, double error) const;

  /// Whether the observed rate is on that side.
  bool looks_high(const CommitRate& rate) const;
};

/// `condition` must be on a rate.
Goal goal_of(const Condition& condition);

struct Demand {
  CommitRate rate;      ///< as it was seen
  CommitRate at_worst;  ///< the rate if everything in doubt (doubt.hpp) went badly
  CommitRate at_best;   ///< the rate if it went well
  Goal goal;
};

/// `condition` must be on a rate.
Demand demand(const Condition& condition, const measure::Outcome& outcome);

/// A good rate fails with probability at most `wrong_fail`, a bad one passes with probability at most
/// kWrongPass. Inconclusive if the doubts decide it.
Verdict judge(const Demand& demand, double wrong_fail);

/// One sentence that explains the verdict. If that is inconclusive, it says what would decide it.
std::string explain(const Demand& demand, double wrong_fail, const scenario::Scenario& scenario,
                    const measure::Outcome& outcome, Verdict verdict);

/// Whether so many runs in all could decide it: if further runs are like these, or if all of their versions
/// commit.
bool may_be_decided(const Condition& condition, measure::Outcome outcome, double wrong_fail,
                    std::uint64_t runs);

}  // namespace hearsay::verdict
