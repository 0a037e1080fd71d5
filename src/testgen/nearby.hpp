#pragma once

// Varies the timing of a test case slightly, for regression tests. Any change to a program changes what a
// seed does, so one exact run is a weak test for a bug.

#include "scenario/tree.hpp"
#include "testgen/test_case.hpp"

namespace hearsay::testgen {

/// Returns the steps of `test` as `[[fault]]` tables, with ranges in place of their start times and lengths.
/// Each range begins at the original value. No value in a range changes the order in which steps begin and
/// end, and steps that are close in time stay close.
scenario::Array steps_with_nearby_times(const TestCase& test);

}  // namespace hearsay::testgen
