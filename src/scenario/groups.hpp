#pragma once

// Looks up the effective configuration of a node, which its [[nodes.group]] may override.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "scenario/programs.hpp"

namespace hearsay::scenario {

/// Whether the non-random selector `fixed` includes `node`.
bool selects(const Selector& fixed, NodeId node);

/// Returns the [[nodes.group]] of `node`. Returns null if it belongs to no group, or if no group overrides
/// more than `command`.
const Group* group_of(const ProgramConfig& programs, NodeId node);

/// Returns the effective server configuration of `node`. The programs must be servers.
const Server& server_of(const ProgramConfig& programs, NodeId node);

/// Returns the server configuration of the ungrouped nodes, followed by that of each group. Empty if the
/// programs are not servers.
std::vector<const Server*> servers_in(const ProgramConfig& programs);

/// Whether some node has the request "identity".
inline bool has_identities(const ProgramConfig& programs) {
  return programs.server && programs.server->identity;
}

/// Whether some node runs in an image.
inline bool has_containers(const ProgramConfig& programs) {
  return programs.server && programs.server->container;
}

bool has_jobs(const ProgramConfig& programs);

/// Returns the nodes that faults should target: all except auxiliary services such as dashboards. If that
/// leaves fewer than two, returns all `nodes`.
std::vector<NodeId> targets_among(const ProgramConfig& programs, NodeId nodes);

/// Returns the result of `targets_among`, split by cluster name. The containers of a Compose file may form
/// secondary clusters (see `cluster_of`). The main cluster has the empty name.
std::map<std::string, std::vector<NodeId>> clusters_among(const ProgramConfig& programs, NodeId nodes);

/// Returns "node 3" or "nodes 1, 2". For a container, the service name is added: "node 3 (web)".
std::string nodes_in_words(const ProgramConfig& programs, const std::set<NodeId>& nodes);

/// Whether nodes cannot get new addresses, because they share one host or some container has a fixed address.
bool has_fixed_addresses(const ProgramConfig& programs);

/// Whether every node can restart at a new address.
bool has_spare_addresses(const ProgramConfig& programs, NodeId nodes);

const Values& values_of(const ProgramConfig& programs, NodeId node);

/// Returns the host name of the node's machine, such as "n0" unless the description sets `hostname`.
std::string hostname_of(const ProgramConfig& programs, NodeId node);

/// Returns the DNS names that resolve to this node alone. The first is its host name.
std::vector<std::string> own_names_of(const ProgramConfig& programs, NodeId node);

/// Whether `request` is sent to `node`. The node's server must have the request, and the caller's predicate
/// `counts(node)` must be true. If the request has `on = "first"`, it goes only to the lowest node that meets
/// both conditions.
bool is_asked(const ProgramConfig& programs, std::optional<RequestSpec> Server::* request, NodeId node,
              auto counts) {
  const std::optional<RequestSpec>& own = server_of(programs, node).*request;
  for (NodeId earlier = 0; own && own->on_first && earlier < node; ++earlier)
    if (const std::optional<RequestSpec>& other = server_of(programs, earlier).*request;
        other && other->where == own->where && counts(earlier))
      return false;
  return own && counts(node);
}

/// What the checks require of one node, and which requests it supports.
struct NodeRequirements {
  bool is_member = true;  ///< Whether the other nodes must see this one as a member.
  bool reports_members = true;
  bool holds_versions = true;
  bool takes_writes = true;
  /// Nodes with the same `agree` request must eventually give the same response to it. This is the lowest
  /// node with the same request as this one, and so identifies that set of nodes. `kInitiator` if this node
  /// has no such request.
  NodeId agrees_with = 0;
};

NodeRequirements requirements_of(const ProgramConfig& programs, NodeId node);

}  // namespace hearsay::scenario
