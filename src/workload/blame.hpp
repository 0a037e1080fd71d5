#pragma once

// Says from a history why nodes lack a version that was acknowledged.

#include <vector>

#include "measure/outcome.hpp"
#include "scenario/scenario.hpp"
#include "workload/history.hpp"

namespace hearsay::workload {

/// For a version that no node holds in the end.
measure::Finding why_gone(const History& history, Slot slot);

/// Of the nodes that lack a version, the one whose lack may explain that of the others.
NodeId first_to_lack(const History& history, Slot slot, const std::vector<NodeId>& lacking);

/// For a version that `node` lacks at `end`, though other nodes hold it.
measure::Finding why_missing(const History& history, Slot slot, NodeId node,
                             const std::vector<scenario::Fault>& faults, Tick end);

/// The node whose log may explain why `node` lacks a version: `node` itself, or the one that should have told
/// it.
NodeId witness(const History& history, Slot slot, NodeId node);

}  // namespace hearsay::workload
