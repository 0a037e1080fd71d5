#pragma once

// Exact (Clopper-Pearson) confidence limits on a probability, from k successes in n independent trials. They
// hold for every n and every true probability. The functions require 0 <= k <= n and 0 < confidence < 1.
//
// Source: C. J. Clopper, E. S. Pearson, "The use of confidence or fiducial limits illustrated in the case of
// the binomial", Biometrika 26 (1934), 404-413.

#include <cstdint>

namespace hearsay::verdict {

struct Interval {
  double low;
  double high;
};

/// Returns the one-sided lower limit, which exceeds the true probability in at most 1 - `confidence` of all
/// samples. Returns 0 for n = 0.
double lower_limit(std::uint64_t k, std::uint64_t n, double confidence);

/// Returns the one-sided upper limit, or 1 for n = 0.
double upper_limit(std::uint64_t k, std::uint64_t n, double confidence);

/// Returns the two-sided interval. Each of its limits has the one-sided confidence (1 + `confidence`) / 2.
Interval two_sided(std::uint64_t k, std::uint64_t n, double confidence);

/// Returns the two-sided p-value of k successes in n trials with success probability `chance`: twice the
/// smaller of P(at most k) and P(at least k), capped at 1. The binomial tails come from the incomplete beta
/// function, not from a normal approximation.
double two_sided_chance(std::uint64_t k, std::uint64_t n, double chance);

}  // namespace hearsay::verdict
