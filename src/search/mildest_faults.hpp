#pragma once

// Finds the weakest faults that a failure needs. A bug that loses a write after one dropped message also
// loses it while a node is down, so two failures with different faults may still be one bug.

#include "search/tester.hpp"

namespace hearsay::search {

/// Returns the mildest kinds of fault with which `test` still shows the symptom. It first tries a partition
/// in place of each outage or pause, and then a plain kill in place of each stop or power loss. That takes up
/// to two runs. All faults that lose messages count as one kind.
checks::FaultKinds mildest_kinds(Tester& tester, Test test, const metrics::Finding& symptom);

}  // namespace hearsay::search
