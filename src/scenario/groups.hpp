#pragma once

// What holds for one node, if groups of nodes differ.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "scenario/programs.hpp"

namespace hearsay::scenario {

/// Whether a selector that is not random has the node.
bool selects(const Selector& fixed, NodeId node);

/// Null if the node belongs to no group, or if groups differ only in their commands.
const Group* group_of(const ProgramConfig& programs, NodeId node);

/// The programs must be servers.
const Server& server_of(const ProgramConfig& programs, NodeId node);

/// The servers of all groups and of the other nodes. Empty if the programs are no servers.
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

/// Returns those of the first `nodes` nodes at which faults aim: all but the side services. If fewer than two
/// are left, it returns all.
std::vector<NodeId> targets_among(const ProgramConfig& programs, NodeId nodes);

/// Returns those targets by the name of their cluster. That of the members is empty.
std::map<std::string, std::vector<NodeId>> clusters_among(const ProgramConfig& programs, NodeId nodes);

/// Returns "node 3" or "nodes 1, 2". A container has its service beside its number: "node 3 (web)".
std::string nodes_in_words(const ProgramConfig& programs, const std::set<NodeId>& nodes);

/// Whether no node can get a new address: they share one, or one of them has a fixed one.
bool has_fixed_addresses(const ProgramConfig& programs);

/// Whether each of so many nodes can restart at a new address.
bool has_spare_addresses(const ProgramConfig& programs, NodeId nodes);

const Values& values_of(const ProgramConfig& programs, NodeId node);

/// The name of the node's machine: "n0", unless the description has "hostname".
std::string hostname_of(const ProgramConfig& programs, NodeId node);

/// The names that stand for this node and for no other one. The first is its host name.
std::vector<std::string> own_names_of(const ProgramConfig& programs, NodeId node);

/// Whether the node's server has this request, and is the first to have it where only the first is asked.
/// Nodes for which `counts` is false are passed over.
bool is_asked(const ProgramConfig& programs, std::optional<RequestSpec> Server::* request, NodeId node,
              auto counts) {
  const std::optional<RequestSpec>& own = server_of(programs, node).*request;
  for (NodeId earlier = 0; own && own->on_first && earlier < node; ++earlier)
    if (const std::optional<RequestSpec>& other = server_of(programs, earlier).*request;
        other && other->where == own->where && counts(earlier))
      return false;
  return own && counts(node);
}

/// What a run asks of one node.
struct NodeRequirements {
  bool is_member = true;  ///< others must see it
  bool reports_members = true;
  bool holds_versions = true;
  bool takes_writes = true;
  /// The first node that gets the same request for `agree`; kInitiator: it gets none.
  NodeId agrees_with = 0;
};

NodeRequirements requirements_of(const ProgramConfig& programs, NodeId node);

}  // namespace hearsay::scenario
