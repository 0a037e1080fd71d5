#pragma once

// What `hearsay try` does after a failure: it shrinks the run, and confirms other failures that it finds
// while shrinking.

#include "search/tester.hpp"

namespace hearsay::search {

/// Returns the next new failure that has yet to be examined (shrunk and given its final signature), or null.
/// Once the search must stop, only the first new failure is examined.
Counterexample* next_to_examine(Tester& tester);

/// Shrinks the failure that `next_to_examine` returns, and gives it its final signature. Returns false if
/// there is none.
bool examine_next_failure(Tester& tester);

}  // namespace hearsay::search
