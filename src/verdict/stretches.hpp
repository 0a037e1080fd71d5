#pragma once

// Where a condition holds along a row of places, and where it fails.

#include <cstddef>
#include <vector>

#include "verdict/verdict.hpp"

namespace hearsay::verdict {

/// A range of places that all pass, or all fail; some of them may be inconclusive. `first` and `last` are
/// indexes.
struct Stretch {
  Verdict verdict;
  std::size_t first;
  std::size_t last;
};

struct Stretches {
  std::vector<Stretch> all = {};          ///< alternately pass and fail
  std::vector<std::size_t> unknown = {};  ///< inconclusive places, except between exactly two stretches
};

Stretches stretches(const std::vector<Verdict>& places);

}  // namespace hearsay::verdict
