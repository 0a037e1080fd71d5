#pragma once

// Computes the keys that a scenario needs to set if it extends another one.

#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Returns the keys of `whole` that are missing from `base`, or have a different value there. Merging the
/// result over `base` gives `whole`, plus any keys that only `base` has.
Table difference(const Table& whole, const Table& base);

}  // namespace hearsay::scenario
