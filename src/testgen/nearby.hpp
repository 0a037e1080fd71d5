#pragma once

// Timings near those of a test case. A change to a program changes what a seed does, so one exact run is a
// weak test of a bug.

#include "scenario/tree.hpp"
#include "testgen/test_case.hpp"

namespace hearsay::testgen {

/// Returns the faults of a test case, with ranges in place of their times. Each range begins at the exact
/// time. No draw changes the order in which steps begin and end, and a short gap between two of them stays
/// short.
scenario::Array steps_with_nearby_times(const TestCase& test);

}  // namespace hearsay::testgen
