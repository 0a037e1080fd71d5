#pragma once

// Groups the verdicts along an ordered series of parameter values, such as rising loss rates, into intervals
// that pass or fail. `hearsay limit` uses them to locate the value at which the verdict changes.

#include <cstddef>
#include <vector>

#include "verdict/verdict.hpp"

namespace hearsay::verdict {

/// A maximal range of the series with one verdict, pass or fail. Inconclusive values inside the range do not
/// split it. `first` and `last` are inclusive indexes.
struct VerdictInterval {
  Verdict verdict;
  std::size_t first;
  std::size_t last;
};

struct Stretches {
  std::vector<VerdictInterval> all = {};  ///< The intervals in order, so pass and fail alternate.
  /// The indexes of the inconclusive values. If there are exactly two intervals, the values between them are
  /// omitted, since an inconclusive verdict is expected near the boundary.
  std::vector<std::size_t> unknown = {};
};

Stretches verdict_intervals(const std::vector<Verdict>& places);

}  // namespace hearsay::verdict
