#pragma once

// Helpers for completing a description with container images. Throughout this module, `tree` is the
// description's TOML tree, which gets edited, and `read` is the scenario that was parsed from it.

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::discovery {

/// Returns the TOML table that describes a node: the [[nodes.group]] table that selects it, or else [nodes].
scenario::Table& table_of_node(scenario::Table& tree, const scenario::Scenario& read, NodeId node);

/// Returns the [cluster] and [nodes] tables of `tree` as TOML, without the keys `logs` and `coverage`.
std::string without_faults(const scenario::Table& tree);

std::vector<NodeId> nodes_with_images(const scenario::Scenario& read);
const scenario::Container& container_of(const scenario::Scenario& read, NodeId node);
std::string name_of_service(const scenario::Scenario& read, NodeId node);

/// What a run has observed of each node, indexed by node id.
using Services = std::vector<metrics::ProgramResult::Service>;

/// Whether any of `nodes` has sent a packet to another of them.
bool talk_to_each_other(const std::vector<NodeId>& nodes, const Services& services);

/// Returns the cluster members that exchange packets with another member that runs the same program.
std::set<NodeId> gossiping_nodes(const scenario::Scenario& read, const Services& services);

/// Returns whether the image of a node contains a program.
using HasProgram = std::function<bool(NodeId node, const std::string& program)>;

/// A description, with everything that discovery has added so far.
struct CompletedDescription {
  scenario::Table tree;
  /// Messages for the user about what was discovered or left out.
  std::vector<std::string> notices = {};
  std::vector<std::string> caveats = {};  ///< Warnings to show beside the verdict, such as an old image.
  std::string refusal = {};               ///< Why the containers cannot run; empty if they can.
};

}  // namespace hearsay::discovery
