#pragma once

// When a fault acts. All code that needs the end of a fault before a run asks here. The times follow from its
// window and from the traits that its kind gives it.

#include <cstdint>
#include <optional>

#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// Returns how long a fault keeps a node down at most, or nothing if it restarts no node.
std::optional<Duration> longest_downtime(const Fault& fault);

/// Returns how many nodes a fault takes one after the other. Most faults have one turn.
std::int64_t count_turns(const Fault& fault, NodeId nodes);

/// Returns how long one turn lasts at most: the length of the window, or else the downtime. It is kNever if
/// the fault has no end.
Duration length_of_turn(const Fault& fault);

/// The same for all turns of one opening, with the pauses between them.
Duration length_of_opening(const Fault& fault, NodeId nodes);

/// Returns how long after an opening the fault is done, and its last node is up again. A fault without an end
/// is done at once.
Duration time_until_done(const Fault& fault, NodeId nodes);

/// Returns when the first opening is done at the latest, with any seed, and if the fault takes every node. A
/// node may need `start_within` to get ready.
Tick latest_end(const Fault& fault, NodeId nodes, Duration start_within);

}  // namespace hearsay::scenario
