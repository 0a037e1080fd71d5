#pragma once

// Writes the default values of some keys of [[fault]] into a saved scenario, so that the file keeps its
// meaning if a later release changes those defaults. The keys are `state` (whether a killed node keeps its
// data), `protocol` (which traffic the fault hits) and `per` (the unit in which HTTP is delayed).

#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Sets `state` in each kill and churn fault, and `protocol` in each drop and burst fault of servers, where
/// the key is missing. A fault that drops responses gets the protocol "http".
void spell_out_faults(Table& tree, const char* state, const char* protocol);

/// Sets `per` to `unit` in each delay of HTTP traffic, where the key is missing.
void spell_out_http_delays(Table& tree, const char* unit = "request");

/// Returns `tree` as it is saved: with the key `format` set to the current version of the file format, and
/// with the current defaults of these keys written out.
Table as_saved(Table tree);

}  // namespace hearsay::scenario
