#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>

#include "base/time.hpp"

namespace hearsay::metrics {

/// A summary of the observations of one metric: counts, or times in microseconds. `kNever` stands for
/// infinity.
struct MetricStats {
  std::uint64_t count = 0;
  std::int64_t sum = 0;  ///< The sum of the finite observations.
  std::int64_t min = kNever;
  std::int64_t max = 0;

  /// The number of censored observations. Such an observation was cut short, so it is only a lower bound on
  /// the true value. The fields above leave it out.
  std::uint64_t censored = 0;
  std::int64_t max_censored = 0;

  void add(std::int64_t value) { *this += {1, value == kNever ? 0 : value, value, value}; }
  void censor(std::int64_t value) { *this += {.censored = 1, .max_censored = value}; }

  MetricStats& operator+=(const MetricStats& other) {
    count += other.count;
    sum += other.sum;
    min = std::min(min, other.min);
    max = std::max(max, other.max);
    censored += other.censored;
    max_censored = std::max(max_censored, other.max_censored);
    return *this;
  }

  friend bool operator==(const MetricStats&, const MetricStats&) = default;
};

/// The metrics of one run, by name. A metric that the run could not measure is absent.
using StatsByMetric = std::map<std::string, MetricStats, std::less<>>;

}  // namespace hearsay::metrics
