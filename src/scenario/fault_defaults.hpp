#pragma once

// Writes the defaults of `state` and `protocol` into the faults of a saved scenario, so that the file keeps
// its meaning if a later release changes them.

#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Sets `state` in each kill and churn fault, and `protocol` in each drop and burst fault of servers, where
/// the key is missing. A fault that drops responses gets the protocol "http".
void spell_out_faults(Table& tree, const char* state, const char* protocol);

/// Returns `tree` with the current `format`, and with the current defaults of `state` and `protocol` written
/// out.
Table as_saved(Table tree);

}  // namespace hearsay::scenario
