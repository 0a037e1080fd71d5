#pragma once

// How much of something each run has, such as bytes or the time to detect a death. More is worse.

#include <cstdint>

#include "results/verdict/change.hpp"
#include "scenario/figure.hpp"

namespace hearsay::verdict {

/// An amount that is this many times greater is outsized. A gain excuses that much traffic.
inline constexpr int kSeveralTimes = 3;

double sum_of_runs(const Figures::Row& row);
double mean_of_runs(const Figures::Row& row);

/// Returns the mean of a count, or the median of a time.
double typical(scenario::Figure::Unit unit, const Figures::Row& row);

/// Returns -1 if `now` is more than `factor` times `before`, 1 if it is the other way round, and else 0.
double by_factor(double before, double now, double factor);

/// Returns the amount, or a small one in place of a smaller one. A ratio of very small amounts says nothing.
double at_least_small(scenario::Figure::Unit unit, double amount);

/// Whether the mean or the worst run is more than `factor` times greater now. If the earlier runs differed by
/// more than that, the worst run must also stand out by more, unless the tail is outsized.
bool is_outsized(scenario::Figure::Unit unit, const Figures::Row& before, const Figures::Row& now,
                 double factor);

/// Whether several runs are more than `factor` times greater than the worst earlier one.
bool has_outsized_tail(scenario::Figure::Unit unit, const Figures::Row& before, const Figures::Row& now,
                       double factor);

}  // namespace hearsay::verdict
