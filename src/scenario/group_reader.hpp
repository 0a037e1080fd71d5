#pragma once

// Reads [[nodes.group]]. A group is laid over [nodes], and both are read by the same code.

#include <vector>

#include "scenario/fields.hpp"
#include "scenario/programs.hpp"

namespace hearsay::scenario {

/// Reads the keys that may differ between nodes, but not those of servers.
Group read_service(Fields& fields, bool has_image, std::vector<InputProblem>& problems);

/// Reads the groups of [nodes], whose other keys `programs` has. Their names become names for their nodes,
/// in `programs` and in `members`.
void read_node_groups(Fields& nodes, const Table& table, ClusterNames& members, ProgramConfig& programs,
                      std::vector<InputProblem>& problems);

/// Gives the servers their default requests, and lets `programs.server` have each request of any node.
void complete_servers(ProgramConfig& programs, NodeId nodes, const Location& where,
                      std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
