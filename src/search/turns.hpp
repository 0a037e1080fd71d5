#pragma once

// The schedule of `hearsay try`:
//
// 1. The fault-free test and the fixed tests with `is_early`, since generated runs use the timings and log
//    lines that these reveal.
// 2. The other cheap fixed tests, interleaved with generated runs.
// 3. Generated runs, up to the search's minimum budget.
// 4. The expensive fixed tests.
// 5. The rest of the search.

#include "search/tester.hpp"

namespace hearsay::search {

/// Makes all runs, and shrinks failures between them. It stops early if `Tester::must_stop`, for example
/// because the program fails without faults.
void take_turns(Tester& tester);

}  // namespace hearsay::search
