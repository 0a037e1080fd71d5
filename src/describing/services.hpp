#pragma once

// A description with images, as a tree that Hearsay completes.

#include <string>
#include <vector>

#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::describing {

/// Returns the table that describes a node: that of its group, or else [nodes].
scenario::Table& table_of_node(scenario::Table& tree, const scenario::Scenario& read, NodeId node);

/// Returns only the cluster and its nodes, as TOML.
std::string without_faults(const scenario::Table& tree);

/// These sentences tell the user what Hearsay has found out, or has left out.
using Notices = std::vector<std::string>;

}  // namespace hearsay::describing
