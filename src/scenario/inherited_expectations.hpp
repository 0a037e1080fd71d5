#pragma once

// Under `extends`, expectations add up.

#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Takes the key `inherit_expect` out of a file, and returns whether the file inherits expectations. An empty
/// list of its own also inherits none. Throws InputError.
bool take_inherit_expect(Table& own);

/// Puts the expectations of `base` before those of `own`, unless `own` has one on the same metric, field and
/// phase.
void inherit_expectations(const Table& base, Table& own);

}  // namespace hearsay::scenario
