#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>

#include "base/time.hpp"

namespace hearsay::metrics {

/// The observations of one figure: counts, or times in microseconds. kNever stands for infinity.
struct Tally {
  std::uint64_t count = 0;
  std::int64_t sum = 0;  ///< of the finite ones
  std::int64_t least = kNever;
  std::int64_t greatest = 0;

  /// A censored observation was broken off, so it shows only that the true value is greater. The fields above
  /// leave it out.
  std::uint64_t censored = 0;
  std::int64_t greatest_censored = 0;

  void add(std::int64_t value) { *this += {1, value == kNever ? 0 : value, value, value}; }
  void censor(std::int64_t value) { *this += {.censored = 1, .greatest_censored = value}; }

  Tally& operator+=(const Tally& other) {
    count += other.count;
    sum += other.sum;
    least = std::min(least, other.least);
    greatest = std::max(greatest, other.greatest);
    censored += other.censored;
    greatest_censored = std::max(greatest_censored, other.greatest_censored);
    return *this;
  }

  friend bool operator==(const Tally&, const Tally&) = default;
};

/// The figures of one run, by name. A figure that the run cannot show is absent.
using Tallies = std::map<std::string, Tally, std::less<>>;

}  // namespace hearsay::metrics
