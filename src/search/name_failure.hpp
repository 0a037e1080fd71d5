#pragma once

// Decides whether a failure is a separate bug, or a further symptom of an earlier one. Either way, the kinds
// of fault that it needs are added to its signature, and later runs avoid that combination.

#include "search/tester.hpp"

namespace hearsay::search {

/// Sets `Counterexample::mildest` for this failure and the earlier ones, if there is an earlier symptom to
/// compare it with.
void find_mildest_kinds(Tester& tester, Counterexample& failure);

/// If `failure` is a further symptom of an earlier failure, records that, and returns true.
bool join_earlier_failure(Tester& tester, Counterexample& failure);

/// Records a failure as a separate bug, and returns its reproducer.
record::Reproducer& name_failure(Tester& tester, Counterexample& failure);

}  // namespace hearsay::search
