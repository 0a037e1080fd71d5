#pragma once

// Reads the table [network], which sets the latencies of links.

#include <vector>

#include "scenario/fields.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// Reads [network], and appends errors to `problems`. The node count in `members` may be unknown.
NetworkConfig read_network(Fields fields, const ClusterNames& members, std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
