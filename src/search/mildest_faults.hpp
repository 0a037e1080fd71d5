#pragma once

// A bug that loses a write after one dropped message also loses it while a node is down. So two failures with
// other faults may still be one bug. This finds out what a failure needs of its faults.

#include "search/tester.hpp"

namespace hearsay::search {

/// Returns the mildest kinds of fault with which `test` still shows the symptom. It cuts off the nodes that
/// the test ends or pauses, and else kills those that it stops or switches off. That takes up to two runs.
/// All ways to lose messages count as one kind.
checks::FaultKinds mildest_kinds(Tester& tester, Test test, const metrics::Finding& symptom);

}  // namespace hearsay::search
