#pragma once

// From the table [cluster] to a Cluster.

#include <vector>

#include "scenario/fields.hpp"
#include "scenario/scenario.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario {

/// Reads the table [cluster]. Adds what is wrong to `problems`, and what is known of the cluster to
/// `members`.
ClusterConfig read_cluster(Fields fields, ClusterNames& members, std::vector<InputProblem>& problems,
                           bool of_servers);

}  // namespace hearsay::scenario
