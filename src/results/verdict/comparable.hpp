#pragma once

// Which figures of an earlier release can be compared with today's.

#include <string>
#include <vector>

#include "measure/method.hpp"
#include "results/verdict/change.hpp"

namespace hearsay::verdict {

/// How figures were measured.
struct Measuring {
  measure::Method method;
  bool of_programs;  ///< nodes ran the user's own program
  bool kills;        ///< a fault took nodes down
  bool loses;        ///< a version was lost, so nodes may have learned it after its deadline
};

/// Removes the figures that had another meaning than today. Returns the names of all that cannot be compared,
/// such as "nodes reached", also of those that were never there.
std::vector<std::string> keep_comparable(Figures& figures, const Measuring& measuring);

}  // namespace hearsay::verdict
