#pragma once

// The beta and the binomial distribution, for the intervals and tests in src/verdict. For up to 10^9
// trials the relative error is at most 10^-6.

#include <cstdint>

namespace hearsay::verdict {

/// Returns x such that a beta(a, b) variable is below x with probability `below`; a, b > 0, 0 < below < 1.
double beta_quantile(double a, double b, double below);

/// Returns x such that a beta(a, b) variable is above x with probability `above`. This is more precise than
/// `beta_quantile(a, b, 1 - above)`, where the subtraction rounds.
double beta_quantile_from_above(double a, double b, double above);

/// P(at least k successes in n independent trials of chance p).
double binomial_at_least(std::uint64_t k, std::uint64_t n, double p);

/// P(at most k successes in n independent trials of chance p).
double binomial_at_most(std::uint64_t k, std::uint64_t n, double p);

}  // namespace hearsay::verdict
