#pragma once

// Where a condition holds along a row of places, and where it fails.

#include <cstddef>
#include <vector>

#include "verdict/verdict.hpp"

namespace hearsay::verdict {

/// A range of places that all pass, or all fail; some of them may be inconclusive. `first` and `last` are
/// indexes.
struct VerdictInterval {
  Verdict verdict;
  std::size_t first;
  std::size_t last;
};

struct Stretches {
  std::vector<VerdictInterval> all = {};  ///< alternately pass and fail
  std::vector<std::size_t> unknown = {};  ///< inconclusive places, except between exactly two stretches
};

Stretches verdict_intervals(const std::vector<Verdict>& places);

}  // namespace hearsay::verdict
