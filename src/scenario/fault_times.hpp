#pragma once

// Computes when a fault acts, from its `Window` and its `FaultTraits`. All code that needs the end of a fault
// before the run uses these functions.
//
// An *opening* is one activation of the fault's window; a fault with `every` has several. A rolling fault
// takes its nodes down one after the other, and each node is one *turn* of the opening. Other faults have a
// single turn.

#include <cstdint>
#include <optional>

#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// Returns the longest time for which the fault keeps a node down, or nothing if it restarts no node.
std::optional<Duration> longest_downtime(const Fault& fault);

/// Returns the number of turns in one opening: the number of selected nodes for a rolling fault, and
/// otherwise 1.
std::int64_t count_turns(const Fault& fault, NodeId nodes);

/// Returns the maximum length of one turn: the length of the window, or else the downtime. Returns `kNever`
/// if the fault has no end.
Duration length_of_turn(const Fault& fault);

/// Returns the maximum length of all turns of one opening, including the pauses between them.
Duration length_of_opening(const Fault& fault, NodeId nodes);

/// Returns the time from the start of an opening until the fault is over and its last node is up again. A
/// window without an end counts as 0.
Duration time_until_done(const Fault& fault, NodeId nodes);

/// Returns an upper bound for the end of the first opening, over all seeds, and assuming that the fault
/// selects every node. `start_within` is the time that a restarted node may need to become ready.
Tick latest_end(const Fault& fault, NodeId nodes, Duration start_within);

}  // namespace hearsay::scenario
