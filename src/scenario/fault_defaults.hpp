#pragma once

// Writes the default values of two keys of [[fault]] into a saved scenario, so that the file keeps its
// meaning if a later release changes those defaults. The keys are `state` (whether a killed node keeps its
// data) and `protocol` (which traffic the fault hits).

#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Sets `state` in each kill and churn fault, and `protocol` in each drop and burst fault of servers, where
/// the key is missing. A fault that drops responses gets the protocol "http".
void spell_out_faults(Table& tree, const char* state, const char* protocol);

/// Returns `tree` as it is saved: with the key `format` set to the current version of the file format, and
/// with the current defaults of `state` and `protocol` written out.
Table as_saved(Table tree);

}  // namespace hearsay::scenario
