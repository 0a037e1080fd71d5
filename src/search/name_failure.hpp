#pragma once

// Decides whether a failure is a separate bug, or a further symptom of an earlier one. Either way, the kinds
// of fault that it needs are added to its signature, and later runs avoid that combination.

#include "search/tester.hpp"

namespace hearsay::search {

/// Finds the weakest kinds of fault that still cause this failure, and likewise for the earlier failures that
/// may be the same bug. Stores them in `Counterexample::mildest`. Does nothing if there is no such earlier
/// failure.
void find_mildest_kinds(Tester& tester, Counterexample& failure);

/// If `failure` is a further symptom of an earlier failure, records that, and returns true.
bool join_earlier_failure(Tester& tester, Counterexample& failure);

/// Records a failure as a separate bug, and returns its saved example run.
record::Reproducer& name_failure(Tester& tester, Counterexample& failure);

}  // namespace hearsay::search
