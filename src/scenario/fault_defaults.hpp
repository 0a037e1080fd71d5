#pragma once

// A scenario that Hearsay saves spells out `state` and `protocol`, so that it keeps its meaning.

#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Gives `state` to each kill and churn that lacks it, and `protocol` to each drop and burst of servers.
void spell_out_faults(Table& tree, const char* state, const char* protocol);

/// Returns the scenario with its format number, and with today's defaults for those keys.
Table as_saved(Table tree);

}  // namespace hearsay::scenario
