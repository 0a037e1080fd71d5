#pragma once

// Reads the table [cluster] into a `ClusterConfig`.

#include <vector>

#include "scenario/fields.hpp"
#include "scenario/scenario.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario {

/// Reads [cluster]. Appends errors to `problems`, and stores the node count and the groups in `members`. If
/// `of_servers` is true, the node count is optional.
ClusterConfig read_cluster(Fields fields, ClusterNames& members, std::vector<InputProblem>& problems,
                           bool of_servers);

}  // namespace hearsay::scenario
