#pragma once

// A file inherits the expectations of the file that it `extends`, in addition to its own.

#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Removes `inherit_expect` from the file `own`, and returns whether the file inherits expectations. `expect
/// = []` also disables inheritance. Throws `InputError`.
bool take_inherit_expect(Table& own);

/// Prepends the expectations of `base` to those of `own`. Skips each one for which `own` has an expectation
/// on the same quantity, such as `commit_latency.max`, and the same part of the run (`during`).
void inherit_expectations(const Table& base, Table& own);

}  // namespace hearsay::scenario
