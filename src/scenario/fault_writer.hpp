#pragma once

// From a fault back to its [[fault]] table.

#include "base/random_duration.hpp"
#include "scenario/fault_kind.hpp"
#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// The table that the reader takes for this fault. It leaves out defaults. A time that the seed has drawn
/// from a range becomes a fixed one. `opens` is when a fault without `at` opens.
Table table_of(const Fault& fault, const FaultKind& kind, Tick opens = 0);

Node node_of(std::string text);
Node node_of(const Selector& selector);
Node node_of(const DurationModel& model);

}  // namespace hearsay::scenario
