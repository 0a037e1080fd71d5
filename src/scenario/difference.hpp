#pragma once

// What a scenario must say if it extends another one.

#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Returns the keys of `whole` that `base` lacks, or has with another value. `merge` of `base` and the result
/// gives `whole`, and those keys that only `base` has.
Table difference(const Table& whole, const Table& base);

}  // namespace hearsay::scenario
