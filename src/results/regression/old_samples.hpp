#pragma once

// Which figures of an earlier release can be compared with today's.

#include "measure/method.hpp"
#include "results/regression/samples.hpp"

namespace hearsay::regression {

/// How figures were measured.
struct Measuring {
  measure::Method method;
  bool of_programs;  ///< nodes ran the user's own program
  bool kills;        ///< a fault took nodes down
  bool loses;        ///< a version was lost, so nodes may have learned it after its deadline
};

/// Removes the rows that had another meaning than today.
void keep_comparable(Samples& figures, const Measuring& measuring);

}  // namespace hearsay::regression
