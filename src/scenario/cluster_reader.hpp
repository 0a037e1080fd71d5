#pragma once

// Reads the table [cluster] into a `ClusterConfig`.

#include <vector>

#include "scenario/fields.hpp"
#include "scenario/scenario.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario {

/// Reads [cluster], and appends errors to `problems`. Stores the node count and the named sets of nodes from
/// [cluster.groups] in `members`, for validating later tables. `of_servers` says that the nodes are servers,
/// for which the node count is optional.
ClusterConfig read_cluster(Fields fields, ClusterNames& members, std::vector<InputProblem>& problems,
                           bool of_servers);

}  // namespace hearsay::scenario
