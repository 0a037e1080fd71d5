#pragma once

// Confidence limits on a rate. They are exact for every n and every true rate.

#include <cstdint>

namespace hearsay::verdict {

struct Interval {
  double low;
  double high;
};

/// Limits on a chance, from k successes in n independent trials, 0 <= k <= n; 0 < confidence < 1.
/// Source: C. J. Clopper, E. S. Pearson, "The use of confidence or fiducial limits illustrated in the case of
/// the binomial", Biometrika 26 (1934), 404-413.
///
/// One-sided lower limit: it exceeds the true chance with probability at most 1 - confidence. n = 0 gives 0.
double lower_limit(std::uint64_t k, std::uint64_t n, double confidence);

/// One-sided upper limit; n = 0 gives 1.
double upper_limit(std::uint64_t k, std::uint64_t n, double confidence);

/// Both limits, each at (1 + confidence) / 2.
Interval two_sided(std::uint64_t k, std::uint64_t n, double confidence);

/// The two-sided p-value of k successes in n trials of this chance: twice the smaller of P(at most k) and
/// P(at least k), and at most 1. Exact: sums of the binomial distribution, by the incomplete beta function.
double two_sided_chance(std::uint64_t k, std::uint64_t n, double chance);

}  // namespace hearsay::verdict
