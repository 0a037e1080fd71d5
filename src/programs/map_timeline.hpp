#pragma once

// Turns the reads of a map into learnings, so that the ledger measures commits and staleness as it does for
// models. Nobody sees the stamps of a program. So they follow the times of the writes, unless reads show that
// an earlier one has won. No check rests on them.

#include "programs/history/history.hpp"
#include "programs/timeline.hpp"

namespace hearsay::programs {

/// Adds what each version writes, and when nodes learned and forgot it.
void add_map(const history::History& history, Spread& spread);

}  // namespace hearsay::programs
