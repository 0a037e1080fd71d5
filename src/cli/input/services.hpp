#pragma once

// A description with images, as a tree that Hearsay completes.

#include <string>
#include <vector>

#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::cli {

/// Returns the table that describes a node: that of its group, or else [nodes].
scenario::Table& table_of_node(scenario::Table& tree, const scenario::Scenario& read, NodeId node);

/// Returns only the cluster and its nodes, as TOML.
std::string without_faults(const scenario::Table& tree);

/// Prints a sentence to standard error, unless it was printed before.
void tell_once(const std::string& sentence);

}  // namespace hearsay::cli
