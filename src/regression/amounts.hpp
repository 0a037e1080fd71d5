#pragma once

// Helpers for amounts: per-run measurements, such as bytes sent or the time to detect a death, where more is
// worse.

#include <algorithm>
#include <numeric>
#include <vector>

namespace hearsay::regression {

/// A metric that has grown by this factor is "outsized": so much worse that a comparison needs less
/// statistical evidence to suspect it.
inline constexpr int kSeveralTimes = 3;

template <typename Value>
double sum_of_runs(const std::vector<Value>& row) {
  return std::accumulate(row.begin(), row.end(), 0.0);
}

template <typename Value>
double mean_of_runs(const std::vector<Value>& row) {
  return sum_of_runs(row) / static_cast<double>(row.size());
}

inline double p90_of_runs(std::vector<double> values) {
  std::ranges::sort(values);
  return values[values.size() * 9 / 10];
}

/// Returns `count`, but at least 10, since a ratio of very small counts is meaningless.
inline double at_least_small(double count) { return std::max(count, 10.0); }

}  // namespace hearsay::regression
