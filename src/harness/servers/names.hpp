#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/cluster.hpp"

namespace hearsay::harness {

/// Returns the node that `text` from a server's output refers to. Any name that a node has ever generated for
/// itself (`Cluster::identities`) matches. Beyond that, a non-empty `names` is a template with placeholders
/// for what the program calls its nodes, and only those names match. Otherwise the forms are "n3",
/// "127.0.1.4:7946" and "3". If all nodes share one localhost (`one_host`), "localhost:7003" and "7003"
/// match, too.
std::optional<NodeId> node_named(std::string_view text, const std::string& names, const Cluster& cluster);

/// Returns the words of `text` that could name a node, as views into `text`. Words may overlap:
/// "peer:n1.local" also yields "n1.local".
std::vector<std::string_view> words_for_nodes(std::string_view text);

/// Returns the seed nodes of the cluster: those that some other node's command, variables or files name.
std::vector<NodeId> seeds_of(const Cluster& cluster);

/// Returns the other nodes that the command, variables or files of `node` name.
std::vector<NodeId> seeds_of(const Cluster& cluster, NodeId node);

}  // namespace hearsay::harness
