#pragma once

// Decides which bug a failure is: one of its own, or a further symptom of an earlier one. Either way, its
// signature gets its kinds of fault, and later runs leave those out.

#include "search/tester.hpp"

namespace hearsay::search {

/// Finds the mildest kinds of fault of this failure and of the earlier ones, if there is a symptom to
/// compare.
void find_mildest_kinds(Tester& tester, Counterexample& failure);

/// If an earlier failure stands for this one, this notes that, and returns true.
bool join_earlier_failure(Tester& tester, Counterexample& failure);

/// Notes a failure as a bug of its own, and returns its example.
record::Reproducer& name_failure(Tester& tester, Counterexample& failure);

}  // namespace hearsay::search
