#pragma once

// A description with images, as a tree that Hearsay completes.

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::discovery {

/// Returns the table that describes a node: that of its group, or else [nodes].
scenario::Table& table_of_node(scenario::Table& tree, const scenario::Scenario& read, NodeId node);

/// Returns only the cluster and its nodes, as TOML.
std::string without_faults(const scenario::Table& tree);

std::vector<NodeId> nodes_with_images(const scenario::Scenario& read);
const scenario::Container& container_of(const scenario::Scenario& read, NodeId node);
std::string name_of_service(const scenario::Scenario& read, NodeId node);

/// It has what a run has shown of each node.
using Services = std::vector<metrics::ProgramResult::Service>;

/// Whether one of these nodes has sent a packet to another one of them.
bool talk_to_each_other(const std::vector<NodeId>& nodes, const Services& services);

/// Returns the members that talk to another member with the same program.
std::set<NodeId> gossiping_nodes(const scenario::Scenario& read, const Services& services);

/// Whether the image of a node has a program.
using HasProgram = std::function<bool(NodeId node, const std::string& program)>;

/// A description with all that Hearsay has added so far.
struct CompletedDescription {
  scenario::Table tree;
  std::vector<std::string> notices =
      {};  ///< These sentences say what Hearsay has found out, or has left out.
  std::vector<std::string> caveats = {};  ///< See scenario::Scenario.
  std::string refusal = {};               ///< It says why the containers cannot run. It is empty if they can.
};

}  // namespace hearsay::discovery
