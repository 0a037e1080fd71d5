#pragma once

// Converts a `Fault` back to its [[fault]] table.

#include "base/random_duration.hpp"
#include "scenario/fault_kind.hpp"
#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Returns a table that reads back as `fault`. Defaults are omitted, and a time that the seed drew from a
/// range becomes a fixed time. `opens` is the default of `at`.
Table table_of(const Fault& fault, const FaultKind& kind, Tick opens = 0);

Node node_of(std::string text);
Node node_of(const Selector& selector);
Node node_of(const DurationModel& model);

}  // namespace hearsay::scenario
