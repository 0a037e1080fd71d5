#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/cluster.hpp"

namespace hearsay::harness {

/// The node that a text of a server names: "n3", "127.0.1.4:7946" or "3"; on one host also "localhost:7003"
/// or "7003". Unless `names` is empty, only that says what a node is called. Each identity that a node has
/// had names it, too.
std::optional<NodeId> node_named(std::string_view text, const std::string& names, const Cluster& cluster);

/// Each word of a text that may name a node, as a view into the text. Words may overlap: "peer:n1.local" also
/// has "n1.local".
std::vector<std::string_view> words_for_nodes(std::string_view text);

/// The nodes that the commands, variables or files of other nodes name.
std::vector<NodeId> seeds_of(const Cluster& cluster);

/// Returns those that one node names.
std::vector<NodeId> seeds_of(const Cluster& cluster, NodeId node);

}  // namespace hearsay::harness
